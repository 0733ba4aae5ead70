import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  private static let changeCount = Flag.integer("count", default: 1, "how many changes to wait for")
  private static let timeLimit = Flag.duration("timeout", "maximum time to wait")

  package static let awaitChanges = Command(
    "await", group: .watches, summary: "Waits for a key to change and shows the changes",
    parameters: [Parameter("key", .key, .reads), .start],
    flags: [Scope.prefix, changeCount, timeLimit, WholeValues.flag],
    details: """
      Works like `watch`, but exits successfully after --count changes. If --timeout elapses first, it exits with
      status 5. Use --rev to include changes that happened before the command started.
      """,
    examples: ["put /jobs/1/state done", "await /jobs/1/state --rev 2 --timeout 30s"], effects: .waits, output: .plain
  ) { invocation in
    let count = Int(try invocation.count(changeCount))
    let range = try invocation.keyRange()
    let start = invocation[Revision.start]
    let request = WatchCreateRequest(range, from: start) { $0.prevKv = invocation.showsChanges }
    let stream = invocation.filter.applied(to: try await invocation.etcd.watch(request))
    let timeout = invocation.given(timeLimit)
    let timer = timeout.map { timeout in
      Task {
        try await Task.sleep(for: timeout)
        stream.cancel()
      }
    }
    defer {
      timer?.cancel()
      stream.cancel()
    }
    var seen = 0
    // Never pages the output: a pager would hold back later changes.
    invocation.console.flush()
    try await withTaskCancellationHandler {
      while seen < count, var response = try await stream.responses.next() {
        response.events = Array(response.events.prefix(count - seen))
        seen += response.events.count
        if response.canceled || !response.events.isEmpty {
          try await Watch(invocation: invocation).show(response, running: [])
        }
        invocation.console.flush()
      }
    } onCancel: {
      stream.cancel()
    }
    if seen < count {
      try Task.checkCancellation()
      let changes = "\(seen == 0 ? "no change" : "only \(seen) of \(count) changes") of \(invocation.words[0].shown)"
      throw ShellError(
        timeout.map { "\(changes) within \(GoValue.text($0))" } ?? "\(changes): the watch was ended by the server",
        status: ExitStatus.interrupted)
    }
  }
}
