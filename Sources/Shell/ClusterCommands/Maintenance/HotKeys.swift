import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let revisionCount = Flag.integer("revisions", default: 10_000, "number of recent revisions to scan")
  private static let levels = Flag.integer(
    "depth", short: "L", "group the keys by directory, up to this many levels deep")
  private static let order = Flag.choice(
    "sort", default: ListOrder.count, "sort by number of changes, bytes written, or name")

  package static let hotKeys = Command(
    "hotkeys", group: .maintenance, summary: "Lists the keys that are written most often",
    parameters: [.prefix(optional: true)],
    flags: [keyLimit, revisionCount, levels, order],
    details: """
      Scans the most recent revisions and counts how often each key changed. Only keys with the specified prefix, or
      in the current directory, are counted. Compacted revisions cannot be scanned. Reads are not counted, because
      etcd does not report reads per key.
      """,
    examples: ["put /app/port 8080", "put /app/port 8081", "hotkeys", "hotkeys --depth 1 --sort size"],
    effects: .readsKeys, output: .records
  ) { invocation in
    let limit = Int(clamping: try invocation.count(keyLimit))
    let revisionCount = try invocation.count(revisionCount)
    let history = try await RecentChanges.read(
      revisionCount, upTo: invocation.viewpoint.revision, from: invocation.etcd)
    let prefix = invocation.prefix(at: 0)
    let filter = invocation.filter
    let levels = try invocation.count(levels)
    var sums: KeyMap<(count: Int, size: Int)> = [:]
    for (key, change) in history.changes where key.starts(with: prefix) && filter.contains(Data(key)) {
      let name = levels == 0 ? Data(key) : DirectoryPath.entry(of: Data(key), below: prefix, depth: levels)
      sums[HashedKey(name), default: (0, 0)].count += change.count
      sums[name]!.size += change.size
    }
    let entries = sums.map { (key: $0.key.data, value: $0.value) }
    let changes = invocation[order].sorted(entries) { ($0.key, $0.value.size, $0.value.count) }
    try invocation.show(
      Records(
        ["key", "changes", "written"],
        rows: changes.prefix(limit).map { key, change in
          [.key(key), .count(Int64(change.count)), .size(Int64(change.size))]
        }))
    if changes.isEmpty { invocation.hint("no matching keys changed in the scanned revisions") }
    invocation.console.writeErrorLine("scanned revisions \(history.first) to \(history.last)")
  }
}

/// Counts the changes of each key in the newest revisions.
struct RecentChanges {
  var changes: [[UInt8]: (count: Int, size: Int)] = [:]
  /// The first and last revision that were read.
  var first: Int64
  var last: Int64

  /// Replays `revisionCount` revisions up to `revision` (0 for the newest). The watch covers all keys, because a watch
  /// on a prefix would get no event to mark the end if the last revision changed a key outside the prefix.
  static func read(_ revisionCount: Int64, upTo revision: Int64, from etcd: any Etcd) async throws -> RecentChanges {
    // This read also validates `revision`: etcd rejects a compacted or future revision.
    let request = RangeRequest(KeyRange.all, at: revision) { $0.countOnly = true }
    let newest = try await etcd.range(request).header.revision
    let last = revision == 0 ? newest : revision
    let firstWriteRevision: Int64 = 2
    // Read at least two revisions. A compaction at the last revision would otherwise leave nothing to replay.
    var history = RecentChanges(first: max(firstWriteRevision, last - max(2, revisionCount) + 1), last: last)
    // If the start has been compacted, retry from the oldest remaining revision.
    while history.first <= history.last, let compactedRevision = try await history.countChanges(from: etcd) {
      history.first = compactedRevision
      if compactedRevision >= history.last { break }
    }
    return history
  }

  /// Counts the changes from `first` to `last`. If `first` was compacted, returns the oldest remaining revision.
  private mutating func countChanges(from etcd: any Etcd) async throws -> Int64? {
    let end = try await Replay(range: .all, etcd: etcd, knownEvent: last, last: last).run(from: first) { entry in
      let key = Array(entry.kv.key)
      changes[key, default: (0, 0)].count += 1
      changes[key]!.size += entry.kv.value.count
    }
    switch end {
    case .complete: return nil
    case .compacted(let revision): return revision
    case .unconfirmed:
      throw ShellError("the server ended the watch before revision \(last)", remedy: "run the command again")
    }
  }
}
