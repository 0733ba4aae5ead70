import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellTerminal

extension Command {
  private static let changeCount = Flag.integer("count", default: 1, "how many changes to wait for")
  private static let timeLimit = Flag.duration("timeout", "maximum time to wait")

  package static let awaitChanges = Command(
    "await", group: .watches, summary: "Waits for a key to change and shows the changes",
    parameters: [Parameter("key", .key, .reads), .start],
    flags: [Scope.prefix, changeCount, timeLimit, WholeValues.flag],
    details: """
      Works like `watch`, but exits successfully after --count changes. If --timeout elapses first, it exits with
      status 5, or with status 1 if it could not see whether the key changed. Use --rev to include changes that
      happened before the command started.
      """,
    examples: ["put /jobs/1/state done", "await /jobs/1/state --rev 2 --timeout 30s"], effects: .waits, output: .plain
  ) { invocation in
    let count = Int(try invocation.count(changeCount))
    let range = try invocation.keyRange()
    let start = invocation[Revision.start]
    let request = WatchCreateRequest(range, from: start) { $0.prevKv = invocation.showsDiffs }
    let stream = invocation.filter.applied(to: try await invocation.etcd.watch(request))
    defer { stream.cancel() }
    guard let created = try await stream.responses.next() else { throw ShellError.watchEnded }
    let printer = EventPrinter(invocation, of: range, on: stream, created: created, showsAll: true)
    let name = invocation.words[0].shown
    let timeout = invocation.given(timeLimit)
    // At the timeout, let the watch catch up. If the server can't confirm that, read the keys to find missed changes.
    let needsCheck = timeout != nil && stream.remote?.confirmsProgress == false
    let check = needsCheck ? MissedChangeCheck(range, invocation.filter, from: start, on: invocation.etcd) : nil
    let timer = timeout.map { timeout in
      Task {
        try await Task.sleep(for: timeout)
        defer { stream.cancel() }
        try await stream.remote?.catchUp()
        try await check?.verify { try await stream.remote?.catchUp() }
      }
    }
    defer { timer?.cancel() }
    // Flushing turns off the pager, which would hold back later changes.
    invocation.console.flush()
    let (seen, hasHistoryChanged) = try await invocation.waiting {
      invocation.personReadsMessages ? "waiting for a change of \(name)" : nil
    } _: {
      try await showChanges(on: stream, upTo: count, by: printer, on: invocation.console, check: check)
    }
    if seen == count { return }
    try Task.checkCancellation()
    let changes = "\(seen == 0 ? "no change" : "only \(seen) of \(count) changes") of \(name)"
    guard let timeout, let timer else {
      throw ShellError("\(changes): the watch was ended by the server", status: ExitStatus.interrupted)
    }
    do {
      try await timer.value
      if hasHistoryChanged { throw EtcdError.historyWentBack }
    } catch let error as EtcdError {
      throw ShellError(error).rewording { "cannot tell whether \(name) changed within \(GoValue.text(timeout)): \($0)" }
    }
    throw ShellError("\(changes) within \(GoValue.text(timeout))", status: ExitStatus.interrupted)
  }

  private static func showChanges(
    on stream: WatchStream, upTo count: Int, by printer: EventPrinter, on console: Console, check: MissedChangeCheck?
  ) async throws -> (count: Int, hasHistoryChanged: Bool) {
    var seen = 0
    var hasHistoryChanged = false
    try await withTaskCancellationHandler {
      while seen < count, var response = try await stream.responses.next() {
        response.events = Array(response.events.prefix(count - seen))
        seen += response.events.count
        check?.record(response.events)
        if response.startsNewHistory { hasHistoryChanged = true }
        do {
          if response.canceled || response.startsNewHistory || !response.events.isEmpty {
            try await printer.show(response)
          }
        } catch var error as ShellError where response.canceled {
          // A cancelled watch has the exit status of a timeout, which would claim that nothing has changed. Replace it.
          error.status = ExitStatus.error
          throw error
        }
        console.flush()
      }
    } onCancel: {
      stream.cancel()
    }
    return (seen, hasHistoryChanged)
  }
}
