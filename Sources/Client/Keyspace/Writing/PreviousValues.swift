import Essentials
import EtcdAPI

/// Copies of the values that some commits replaced or deleted, so that `undo` works after a compaction.
///
/// Most are read from the history right after the write. Setting `prev_kv` on every write would save a round trip,
/// but it requires read permission, and the response to a range deletion would have no size limit.
package struct PreviousValues: Sendable {
  struct TooLarge: Error {}

  /// The approximate memory needed for each written key, in addition to its name and value.
  private static let keyOverhead = 200

  /// For each commit's revision, the keys that existed just before the commit wrote them.
  private(set) var byRevision: [Int64: KeyMap<KeyValue>] = [:]
  private(set) var size = 0

  /// The number of bytes that a change counts toward the limit.
  package static func size(of change: KeyChange) -> Int {
    keyOverhead + (change.old.map { $0.key.count + $0.value.count } ?? 0)
  }

  /// Stops reading and throws ``TooLarge`` as soon as the limit is exceeded.
  init(of commits: [RecordedWrite.Commit], on etcd: any Etcd, limit: Int) async throws {
    try reserve(commits.reduce(0) { $0 + $1.puts.count + $1.deletions.count } * Self.keyOverhead, within: limit)
    let reader = CommitReader(for: commits, on: etcd)
    for batch in commits.chunks(of: RecordedWrite.concurrentReads) {
      try Task.checkCancellation()
      let pairsByCommit = try await askAll(orFail: batch) { commit async throws(EtcdError) -> [KeyValue] in
        if let replaced = commit.replaced { return replaced }
        let deleted = try await reader.pairs(of: commit.deletions.all, at: commit.revision - 1)
        let replaced = try await reader.pairs(of: commit.puts.all, at: commit.revision - 1)
        return Array(deleted.values) + replaced.values
      }
      for (commit, pairs) in zip(batch, pairsByCommit) {
        try add(pairs, before: commit.revision, within: limit)
        for range in commit.deletedRanges { try await add(range, before: commit.revision, on: etcd, within: limit) }
      }
    }
  }

  private mutating func add(_ range: KeyRange, before revision: Int64, on etcd: any Etcd, within limit: Int)
    async throws
  {
    var scan = KeyScan(range, on: etcd, at: revision - 1)
    var page = try await scan.next()  // `scan.count` is known only after the first page.
    try reserve(scan.count * Self.keyOverhead, within: limit)
    while let pairs = page {
      try add(pairs, before: revision, within: limit)
      page = try await scan.next()
    }
  }

  private mutating func add(_ pairs: [KeyValue], before revision: Int64, within limit: Int) throws {
    try reserve(pairs.reduce(0) { $0 + $1.key.count + $1.value.count }, within: limit)
    byRevision[revision, default: [:]].merge(pairs.map { (HashedKey($0.key), $0) }) { first, _ in first }
  }

  private mutating func reserve(_ bytes: Int, within limit: Int) throws {
    size += bytes
    if size > limit { throw TooLarge() }
  }
}
