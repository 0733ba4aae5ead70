import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  private static let limit = Flag.integer("limit", "maximum number of recent changes to show")

  package static let log = Command(
    "log", group: .revisions, summary: "Shows the change history of a key",
    parameters: [Parameter("key", .key, .reads).triedAsTyped, .start],
    flags: [Scope.prefix, limit, WholeValues.flag],
    details: """
      Lists the changes since the last compaction, oldest first. Each change has a label, such as /app/port@3, that
      you can pass to `diff` and `revert`. At a terminal, only the changed parts of each value are shown, and the
      prompt adds the time of the change if it is known. A pipe there gets each line of each whole value, after its
      label.

      To see compacted changes, and which user made each change, start etch with --replay. See `help replay`.

      The server scans its whole history for this command, which can be slow if the history is never compacted.
      """,
    examples: ["put /app/port 8080", "put /app/port 8081", "log /app/port"], output: .plain
  ) { try await showHistory($0) }

  private static func showHistory(_ invocation: Invocation) async throws {
    let limit = Int(try invocation.count(limit))
    let range = try invocation.keyRange()
    try await invocation.checkExclusions(in: range, at: invocation.viewpoint.revision)
    let history = KeyHistory(range: range, etcd: invocation.etcd, last: invocation.viewpoint.revision)
    var isHistoryEmpty = true
    var hasEntriesToShow = false
    if invocation.isTypedAtPrompt { invocation.session.recordRevision(try await invocation.etcd.currentRevision()) }
    let printer = await HistoryPrinter(invocation, of: range)
    var recentEntries: [(entry: KeyHistory.Entry, old: KeyValue?)] = []
    var latestPairs: KeyMap<KeyValue> = [:]  // Each key's state so far, which is the old side of its next change.
    let showsDiffs = invocation.showsDiffs
    let filter = invocation.filter
    let extent = try await history.read { entry in
      guard filter.contains(entry.kv.key) else { return }
      isHistoryEmpty = false
      var old: KeyValue?
      if showsDiffs {
        let current = entry.type == .put ? entry.kv : nil
        old = exchange(&latestPairs[entry.kv.key], with: current)
      }
      guard entry.revision >= invocation[Revision.start] else { return }
      hasEntriesToShow = true
      guard limit > 0 else { return try await printer.show(entry, after: old) }
      recentEntries.append((entry, old))
      // Only the last `limit` entries are needed. Drop older entries in bulk, at twice the limit, which is cheaper.
      if recentEntries.count - limit > limit { recentEntries.removeFirst(limit) }
    }
    if isHistoryEmpty { try await invocation.retryAfterMiss() }  // Reruns the command if the name needs correcting.
    for (entry, old) in recentEntries.suffix(limit) { try await printer.show(entry, after: old) }
    if extent.compacted != 0 {
      let advice = invocation.session.replayAdvice == nil ? "" : "; see `help replay`"
      invocation.console.writeErrorLine("changes before revision \(extent.compacted) have been compacted\(advice)")
    }
    if !extent.isCertain {
      try invocation.warn("changes may be missing: \(KeyHistory.uncertaintyReason)")
    }
    if isHistoryEmpty, range.isSingleKey { throw await invocation.missingKey(range.key, in: extent) }
    if !hasEntriesToShow {
      let start = max(invocation[Revision.start], extent.compacted)
      invocation.hint(
        "no changes found for \(invocation.words[0].shown)" + (start > 0 ? " since revision \(start)" : ""))
    }
  }
}

/// Prints the entries of `log`, with their times and writers if those are known.
private struct HistoryPrinter {
  private let invocation: Invocation
  private let writerOfRevision: (Int64) -> String?
  /// Sources for the time of a revision, tried in order: the session's own records, then Kubernetes' timestamps.
  private var times: [RevisionTimes] = []

  init(_ invocation: Invocation, of range: KeyRange) async {
    self.invocation = invocation
    writerOfRevision = invocation.session.node.writerOfRevision
    guard invocation.personTypesAndReads else { return }
    times = [invocation.session.revisionTimes]
    if Registry.contains(range.key), let clock = await KubernetesClock(of: invocation.etcd) {
      times.append(await clock.times())
    }
  }

  func show(_ entry: KeyHistory.Entry, after old: KeyValue?) async throws {
    let event = Event.with {
      $0.type = entry.type
      $0.kv = entry.kv
    }
    try await invocation.show(
      .watch(
        .with {
          $0.header.revision = entry.revision
          $0.events = [event]
        })
    ) {
      let name = invocation.shownKey(entry.kv.key, at: entry.revision)
      let writer = writerOfRevision(entry.revision).map { " by \(Quoting.quoted(Data($0.utf8)))" } ?? ""
      if invocation.personReadsResults {
        let style = invocation.terminalStyle
        let label = style.paint(String(decoding: name, as: UTF8.self), TerminalStyle.key)
        var head = label + " " + style.paint(entry.type) + writer
        let time = times.lazy.compactMap { $0.text(of: entry.kv.modRevision) }.first
        let tail = time.map { style.paint("  \($0)", TerminalStyle.dim) } ?? ""
        // A compacted history begins with the key's state at the compaction. Don't present that entry as a write.
        let predatesCompaction = entry.revision != entry.kv.modRevision
        if predatesCompaction { head = "\(label) unchanged since revision \(entry.kv.modRevision)" }
        if invocation.showsDiffs {
          var change = KeyChange(key: entry.kv.key, old: old, new: entry.type == .put ? entry.kv : nil)
          // Clear the version, so that a state from before the compaction isn't described as a new key.
          if predatesCompaction { change.new?.version = 0 }
          return invocation.show(change, after: head, before: tail)
        }
        invocation.console.writeRaw(head + tail + "\n")
      } else if invocation.typedPipeProgram != nil {
        invocation.willPrint([entry.kv])
        let version = "\(Quoting.pastable(entry.kv.key))@\(entry.revision)"
        let lines = entry.type == .put ? invocation.searchableLines(of: entry.kv.value) : []
        invocation.console.writeLine(
          (["\(version) \(entry.type.name)\(writer)"] + lines.prefix(1)).joined(separator: " "))
        for line in lines.dropFirst() { invocation.console.writeLine("\(version) \(line)") }
        return
      } else {
        invocation.console.writeLine(name + Array(" \(entry.type.name)\(writer)".utf8))
      }
      if entry.type == .put { try await invocation.show(.range(.with { $0.kvs = [entry.kv] }, valueOnly: true)) }
    }
  }
}
