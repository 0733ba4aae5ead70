import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Prints the responses of a watch, in the form that suits their reader.
struct EventPrinter: Sendable {
  private let invocation: Invocation
  private let range: KeyRange
  private let remote: (any RemoteWatch)?
  /// The revision at which the watch was opened.
  private let openingRevision: Int64
  private var limit: EventLimit?
  private let leases: LeaseReporter?

  /// - Parameters:
  ///   - created: the stream's first response.
  ///   - showsAll: false to limit the rate at which events are shown on a terminal.
  init(_ invocation: Invocation, of range: KeyRange, on stream: WatchStream, created: WatchResponse, showsAll: Bool) {
    self.invocation = invocation
    self.range = range
    remote = stream.remote
    openingRevision = created.header.revision
    leases = invocation.showsDiffs ? LeaseReporter(invocation) : nil
    guard !showsAll, invocation.personReadsResults, invocation.format == .simple else { return }
    limit = EventLimit(isInBackground: invocation.isBackground) { skipped in
      let changes = skipped.count == 1 ? "change" : "changes"
      let outlook = skipped.continues ? "; only counting until they slow down" : ""
      invocation.console.writeLine(
        "\(invocation.jobLabel)\(ClockTime.now) and \(skipped.count) more \(changes)\(outlook)")
      if let firstRevision = skipped.firstRevision {
        let command = invocation.session.formatted(invocation.logCommand(of: range, from: firstRevision))
        invocation.console.writeLine("  to see them, \(command)")
      }
      invocation.console.flush()
    }
  }

  func show(_ response: WatchResponse) async throws {
    await invocation.console.waitForReader()
    if response.canceled { try await invocation.showEnd(ofWatch: response) }
    if response.startsNewHistory { return informOfNewHistory(after: response.header.revision) }
    if invocation.feedsTextTool {  // The output is piped to a program such as grep.
      invocation.willPrint(CommandOutput.watch(response).keyValues)
      for event in response.events { invocation.console.writeLine(invocation.pipedLine(of: event)) }
    } else if let limit {
      try await limit.show(response.events, by: showToPerson)
    } else if invocation.personReadsResults, invocation.format == .simple {
      for event in response.events { _ = try await showToPerson(event) }
    } else {
      try await invocation.show(.watch(response))
    }
  }

  /// Prints an event with its time. Returns the number of rows printed, or 1 if that is unknown.
  private func showToPerson(_ event: Event) async throws -> Int {
    // etcd stores no times, so an event that arrives late is marked as replayed instead of getting the current time.
    let isLate = event.kv.modRevision <= (remote?.lastBacklogRevision ?? openingRevision)
    let prefix = invocation.jobLabel + (isLate ? "replayed " : "\(ClockTime.now) ")
    if invocation.showsDiffs, !invocation.flags[WatchFlags.previous] {
      let rows = invocation.show(event, after: prefix)
      // The present state of a lease says little about an old deletion.
      return !isLate && leases?.ask(about: event) == true ? rows + 1 : rows
    }
    try await invocation.show(.watch(.with { $0.events = [event] }, prefix: prefix))
    return 1
  }

  /// Reports that the cluster was wiped or restored. Its new history isn't replayed, because that could repeat events.
  private func informOfNewHistory(after revision: Int64) {
    var text = "continuing on the new history, from revision \(revision + 1)"
    // A store begins empty at revision 1, so only a later revision has earlier changes to list.
    if revision > 1 {
      text += "\n  to see its earlier changes, " + invocation.session.formatted(invocation.logCommand(of: range))
    }
    invocation.informWhileWaiting(text)
  }
}

extension Invocation {
  /// The `log` command for a range. For a pattern or two bounds, it uses their common prefix, so may list more keys.
  fileprivate func logCommand(of range: KeyRange, from revision: Int64? = nil) -> SuggestedCommand {
    let log: SuggestedCommand = revision.map { "log --rev \($0)" } ?? "log"
    if range.isSingleKey { return suggestion(log, keys: [range.key]) }
    var prefix = range == .all ? Data() : range.key
    if range != KeyRange(prefix: prefix) {
      let sharedLength = zip(range.key, range.end).prefix { $0 == $1 }.count
      prefix = Data(range.key.prefix(sharedLength))
    }
    return suggestion("\(log) --prefix", keys: [prefix])
  }

  /// Reports a watch that the server has cancelled, as etcdctl does.
  func showEnd(ofWatch response: WatchResponse) async throws -> Never {
    let reason = response.compactRevision == 0 ? response.cancelReason : EtcdError.compacted.message
    console.writeErrorLine("watch was canceled (\(reason))")
    try await show(.watch(response))
    var error = ShellError.watchEnded
    if response.compactRevision > 0 {
      error.cause = "the history before revision \(response.compactRevision) was compacted"
      error.remedy = session.addingReplayAdvice(
        to: "add `--rev \(response.compactRevision)` to watch from the oldest available revision")
    }
    throw error
  }
}

extension ShellError {
  static let watchEnded = ShellError("watch is canceled by the server", status: ExitStatus.interrupted)
}
