import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let limit = Flag.integer("limit", "show only this many of the newest changes")

  package static let log = Command(
    "log", group: .revisions, summary: "Shows the changes of a key that are still kept",
    parameters: [Parameter("key", .key), .start],
    flags: [Scope.prefix, limit],
    details: """
      The newest change comes last. The label before each, such as /app/port@3, can be given to diff and revert. The
      prompt adds the time if it was open then. The node reads its whole history for this, which takes long if it is never
      compacted.
      """,
    examples: ["put /app/port 8080", "put /app/port 8081", "log /app/port"], output: .plain
  ) { invocation in
    let limit = Int(try invocation.count(limit))
    let range = try invocation.keyRange()
    let history = KeyHistory(range: range, etcd: invocation.etcd, last: invocation.viewpoint.revision)
    var isEmpty = true
    var waiting: [KeyHistory.Entry] = []
    if invocation.takesTimes { invocation.session.noteRevision(try await invocation.etcd.currentRevision()) }
    let hasClock =
      invocation.takesTimes && invocation.audience == .person && range.key.starts(with: KubernetesClock.prefix)
    let clock = hasClock ? await KubernetesClock(of: invocation.etcd) : nil
    let printer = HistoryPrinter(invocation: invocation)
    let extent = try await history.read { entry in
      isEmpty = false
      guard entry.revision >= invocation[Revision.start] else { return }
      waiting.append(entry)
      if limit > 0 {
        if waiting.count - limit > limit { waiting.removeFirst(limit) }
      } else if clock == nil || waiting.count == 100 {
        try await printer.show(waiting, clock)
        waiting = []
      }
    }
    try await printer.show(waiting.suffix(limit > 0 ? limit : .max), clock)
    if extent.compacted != 0 {
      invocation.console.writeErrorLine("changes before revision \(extent.compacted) have been compacted")
    }
    if !extent.isCertain { invocation.console.writeErrorLine("warning: changes may be missing: \(KeyHistory.doubt)") }
    if isEmpty, range.isSingleKey { throw await invocation.missingKey(range.key, at: extent.last) }
  }
}

/// Prints the entries of `log`, with their times if those are known.
private struct HistoryPrinter {
  let invocation: Invocation

  /// - Parameter clock: knows the times of revisions from before this session.
  func show(
    _ entries: some Collection<KeyHistory.Entry>, _ clock: KubernetesClock?
  ) async throws {
    var times: [Int64: String] = [:]
    if invocation.takesTimes, invocation.audience == .person {
      let known = invocation.session.revisionTimes
      for entry in entries { times[entry.kv.modRevision] = known.text(of: entry.kv.modRevision) }
      // A compacted revision can't be read.
      let others = entries.filter { $0.revision == $0.kv.modRevision && times[$0.revision] == nil }
      let older = await clock?.times(of: others.map(\.revision)) ?? [:]
      times.merge(older.mapValues { "about \($0)" }) { $1 }
    }
    for entry in entries { try await show(entry, time: times[entry.kv.modRevision]) }
  }

  private func show(_ entry: KeyHistory.Entry, time: String?) async throws {
    let event = Event.with { ($0.type, $0.kv) = (entry.type, entry.kv) }
    try await invocation.show(.watch(.with { ($0.header.revision, $0.events) = (entry.revision, [event]) })) {
      let name = invocation.shownKey(entry.kv.key, at: entry.revision)
      if invocation.audience == .person {
        let key = invocation.terminalStyle.paint(String(decoding: name, as: UTF8.self), TerminalStyle.key)
        let when = time.map { invocation.terminalStyle.paint("  \($0)", TerminalStyle.dim) } ?? ""
        invocation.console.writeRaw("\(key) \(entry.type.name)\(when)\n")
      } else {
        invocation.console.writeLine(name + Array(" \(entry.type.name)".utf8))
      }
      if entry.type == .put { try await invocation.show(.range(.with { $0.kvs = [entry.kv] }, valueOnly: true)) }
    }
  }
}
