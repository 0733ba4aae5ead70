import EtcdAPI
import ShellCore

extension Command {
  static let time = Command(
    "time", group: .session, summary: "Runs a command and prints how long it took",
    parameters: [Parameter("command", .command, repeated: true)], examples: ["time get --prefix /app/"],
    syntax: .wrapper
  ) { invocation in
    let start = ContinuousClock.now
    var failure: (any Error)?
    do {
      try await invocation.runInner()
    } catch {
      failure = error
    }
    if let failure = invocation.console.showTime(ContinuousClock.now - start, after: failure) { throw failure }
  }
}
