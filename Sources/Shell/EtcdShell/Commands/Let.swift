import Essentials
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  static let `let` = Command(
    "let", group: .session, summary: "Keeps the result of a command for later lines, as a variable",
    parameters: [
      Parameter("name", .text, optional: true), Parameter("=", .choice(["="]), optional: true),
      Parameter("command", .command, optional: true, repeated: true),
    ],
    details: """
      $NAME then stands for the value that get has read, the ID of the lease that lease grant has made, or the revision
      that put has written; after any other command, for its output. $NAME_revision is the revision at which the key was
      last changed, or that of the write.

        let id = lease grant 60
        put /app/leader me --lease $id

        let day = !date +%F
        put /app/deployed $day

        let old = get /app/port
        put /app/port 8081 --if-rev $old_revision

      Without a command, prints the variable; without a name, lists all. `help scripts` tells more.
      """,
    examples: ["let port = echo 8080", "put /app/port $port", "let id = lease grant 60", "let"], place: .session,
    syntax: .assignment
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    func record(_ name: String, _ value: [UInt8]) -> Record { ["variable": .text(name), "value": .key(Data(value))] }
    guard let name = words.first else {
      for (name, value) in session.variables.values.sorted(by: { $0.key < $1.key }) {
        invocation.reportRow(record(name, value)) { invocation.console.writeLine("\(name) = \(Quoting.shown(value))") }
      }
      return
    }
    guard invocation.inner != nil else {
      guard let value = session.variables.values[name.text] else {
        throw ShellError(
          "there is no variable \(name.shown)", remedy: "let \(name.shown) = COMMAND makes one", at: name)
      }
      return invocation.report(record(name.text, value)) { invocation.console.write(value + [UInt8(ascii: "\n")]) }
    }
    try await keepResult(of: invocation, as: name)
  }

  private static func keepResult(of invocation: Invocation, as name: Word) async throws {
    let session = invocation.session
    let result = KeptResult(errors: session.console)
    let output = Console(sink: result, isRedirected: true)
    let leftOutCount = session.script.leftOut.count
    do {
      try await invocation.runInner(on: output)
    } catch  where result.isFull {
      // The program failed because it was stopped at the limit, which is reported below.
    }
    output.flush()
    if result.isFull {
      throw ShellError(
        "the value for \(name.text) is larger than \(KeptResult.limit)",
        remedy: "filter the output, or write it to a file with > FILE", status: ExitStatus.invalidInput, at: name)
    }
    if session.script.leftOut.count == leftOutCount {
      session.changeVariables {
        $0.keep(result.value, revision: result.revision, as: name.text, from: invocation.words.last)
      }
    } else if !session.variables.parameters.contains(name.text) {
      let isComputed =
        invocation.inner?.allEffects.contains(.runsPrograms) == true && !session.settings.writes.runsKeptPrograms
      throw ShellError(
        "a dry run has no value for \(name.text)",
        remedy: (isComputed ? "let it run such programs with --run-let, or " : "")
          + "give it one with -v \(name.text)=VALUE",
        status: ExitStatus.badFeature, at: name)
    }
  }
}
