import Essentials
import EtcdAPI

/// Computes the changes that undo a command: each key as it was just before the command wrote it.
package struct Reversal: Sendable {
  /// A key that can't be restored without harm.
  package struct Refusal: Error {
    package enum Reason {
      /// The key is no longer as the command left it.
      case changed, deleted, expired
      /// The key's old lease has ended. Restored without a lease, a lock or a registration would never expire.
      case leaseEnded
    }

    package var key: Data
    package var reason: Reason
  }

  /// A key that the command wrote at a revision.
  private struct WrittenKey {
    var key: Data
    var revision: Int64
    var isPut: Bool
    var before: KeyValue?
    var now: KeyValue?
  }

  /// The number of keys of a deleted range whose current state is read at once, if the journal has saved the range.
  private static let pageSize = 2000

  private let commits: [RecordedWrite.Commit]
  private let revisions: Set<Int64>
  /// The revisions that deleted single keys and ranges, newest first. Empty unless the write joins several commands.
  private var deletions: KeyMap<[Int64]> = [:]
  private var rangeDeletions: [(range: KeyRange, revision: Int64)] = []
  private let saved: [Int64: KeyMap<KeyValue>]  // The journal's copies of the previous values, by commit revision.
  private let journal: Journal
  private let etcd: any Etcd
  private let reader: CommitReader
  private let isPartial: Bool

  /// - Parameter isPartial: leaves out keys that can't be restored, instead of throwing a ``Refusal``.
  package init(of write: RecordedWrite, in journal: Journal, on etcd: any Etcd, isPartial: Bool) {
    commits = write.commits.sorted { $0.revision > $1.revision }
    revisions = Set(commits.map(\.revision))
    saved = write.previousValues
    self.journal = journal
    self.etcd = etcd
    reader = CommitReader(for: write.commits, on: etcd)
    self.isPartial = isPartial
    for commit in commits where write.isJoined {
      for key in commit.deletions.all { deletions[HashedKey(key), default: []].append(commit.revision) }
      rangeDeletions += commit.deletedRanges.map { ($0, commit.revision) }
    }
  }

  /// Detects a replaced history by spot-checking one key of the newest commit. Returns nil if nothing differs.
  package func historyChange() async throws(EtcdError) -> HistoryChange? {
    guard let commit = commits.first else { return nil }
    var isSame = true
    if let hash = commit.firstValueHash, let key = commit.puts.all.first {
      let now = try await etcd.pairs(of: [key])[key]
      if let now, now.modRevision == commit.revision { isSame = HashedKey(now.value).hashValue == hash }
    } else if let old = saved[commit.revision]?.values.first {
      do throws(EtcdError) {
        isSame = try await etcd.pairs(of: [old.key], at: commit.revision - 1)[old.key] == old
      } catch  where error.is(.compacted, .futureRevision) {
        isSame = error.is(.compacted)  // A compaction is normal, but a future revision means that history went back.
      }
    }
    return isSame ? nil : .otherContents(at: commit.revision)
  }

  package var changes: ChangeSet {
    ChangeSet { emit in
      var leases = LeaseCache(etcd: etcd)
      var seen: KeySet = []
      let mayRepeatKeys = mayRepeatKeys
      try await eachPageOfKeys { page in
        try await leases.prefetch(page.compactMap(\.before?.lease))
        for written in page {
          if mayRepeatKeys, !seen.insert(HashedKey(written.key)).inserted { continue }
          try await emit(try await step(for: written, &leases))
        }
      }
    }
  }

  /// False for the deletion of one range, whose keys then needn't be remembered.
  private var mayRepeatKeys: Bool {
    commits.reduce(0) { $0 + $1.puts.count + $1.deletions.count + $1.deletedRanges.count } > 1
  }

  /// Visits the newest writes first. Within a revision, deleted keys come first, so that a partly undone move loses no
  /// key.
  private func eachPageOfKeys(_ visit: ([WrittenKey]) async throws -> Void) async throws {
    for batch in commits.chunks(of: RecordedWrite.concurrentReads) {
      let keysByCommit = try await askAll(orFail: batch) { commit async throws(EtcdError) -> [WrittenKey] in
        let deleted = try await read(commit.deletions.all, at: commit.revision, isPut: false)
        return deleted + (try await read(commit.puts.all, at: commit.revision, isPut: true))
      }
      for (commit, keys) in zip(batch, keysByCommit) {
        for range in commit.deletedRanges {
          try await eachPage(of: range, before: commit.revision) { page in
            let now = try await etcd.pairs(of: page.map(\.key))
            try await visit(
              page.map {
                WrittenKey(key: $0.key, revision: commit.revision, isPut: false, before: $0, now: now[$0.key])
              })
          }
        }
        try await visit(keys)
      }
    }
  }

  private func eachPage(of range: KeyRange, before revision: Int64, _ visit: ([KeyValue]) async throws -> Void)
    async throws
  {
    if let saved = saved[revision] {
      let pairs = saved.values.filter { range.contains($0.key) }.sorted { $0.key.lexicographicallyPrecedes($1.key) }
      for page in pairs.chunks(of: Self.pageSize) { try await visit(Array(page)) }
    } else {
      var scan = KeyScan(range, on: etcd, at: revision - 1)
      while let page = try await scan.next() { try await visit(page) }
    }
  }

  /// The state of some keys just before a commit wrote them. The result may include the commit's other keys.
  private func pairs(of keys: [Data], before revision: Int64) async throws(EtcdError) -> KeyMap<KeyValue> {
    if let saved = saved[revision] { return saved }
    return try await reader.pairs(of: keys, at: revision - 1)
  }

  private func read(_ keys: [Data], at revision: Int64, isPut: Bool) async throws(EtcdError) -> [WrittenKey] {
    enum Side { case before, now }
    let sides = try await askAll(orFail: [Side.before, Side.now]) { side async throws(EtcdError) in
      try await side == Side.before ? pairs(of: keys, before: revision) : reader.pairs(of: keys)
    }
    let (before, now) = (sides[0], sides[1])
    return keys.map { WrittenKey(key: $0, revision: revision, isPut: isPut, before: before[$0], now: now[$0]) }
  }

  private func lastDeletion(of key: Data, before revision: Int64) -> Int64? {
    let inRange = rangeDeletions.first { $0.revision < revision && $0.range.contains(key) }?.revision
    return [inRange, deletions[key]?.first { $0 < revision }].compactMap(\.self).max()
  }

  private func step(for written: WrittenKey, _ leases: inout LeaseCache) async throws -> ChangeSet.Step {
    let key = written.key
    var before = written.before
    var revision = written.revision
    // If the command wrote the key more than once, go back to its state before the first write.
    while let earlierWrite = before?.modRevision ?? lastDeletion(of: key, before: revision),
      revisions.contains(earlierWrite)
    {
      before = try await pairs(of: [key], before: earlierWrite)[key]
      revision = earlierWrite
    }
    let change = KeyChange(key: key, old: written.now, new: before)
    // An untouched key is still absent after a deletion, or still has the value of the command's put. A value's origin
    // is the revision that first wrote it, even if `undo` has restored the value since.
    let expectedOrigin = written.isPut ? written.revision : nil
    let isUntouched = written.now.map(journal.origin) == expectedOrigin
    let wasRestoredByAnotherClient = change.isNone && !isUntouched
    let wasCreatedAndDeleted = change.isNone && before == nil
    if wasRestoredByAnotherClient || wasCreatedAndDeleted { return ChangeSet.Step() }  // There is nothing to undo.
    if isUntouched, try await leases.contains(before?.lease ?? 0) { return .guarded(change) }
    if isPartial { return ChangeSet.Step(remark: .leftOut(key)) }
    if isUntouched { throw Refusal(key: key, reason: .leaseEnded) }
    if written.now != nil { throw Refusal(key: key, reason: .changed) }
    // The key is gone. It has expired if its lease has ended. If a compaction hides the lease, assume a deletion.
    let lease = try await etcd.readablePair(key, at: written.revision)?.lease ?? 0
    let reason: Refusal.Reason = try await leases.contains(lease) ? .deleted : .expired
    throw Refusal(key: key, reason: reason)
  }
}
