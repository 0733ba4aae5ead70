import MVCC

/// The hash of the history up to a revision, taken just before that revision was compacted. As in etcd, members keep
/// these hashes so that the leader can still compare them after later compactions.
struct CompactionHash: Sendable {
  /// The revision that was compacted.
  var revision: Int64
  /// The revision of the previous compaction.
  var compactedRevision: Int64
  var hash: UInt32

  /// The maximum number of hashes that a member keeps, as in etcd.
  static let limit = 10
}

extension StateMachine {
  /// Computes the hash of a store that is being compacted at a revision, and keeps it.
  /// - Parameter store: the store before the compaction.
  func keepHash(of store: Store, compactedAt revision: Int64) {
    // Keep no hash for revision 0, which in a request stands for the newest revision.
    guard revision > 0 else { return }
    // Queue this before the removal of old revisions, so that the hash exists when a physical compaction returns.
    runtime.run(on: .sweep) { [self] in
      guard let hash = try? store.hash(at: revision) else { return }
      keep(CompactionHash(revision: revision, compactedRevision: store.compactedRevision, hash: hash))
    }
  }
}

extension StateMachine.Core {
  mutating func keep(_ hash: CompactionHash) {
    let next = compactionHashes.firstIndex { $0.revision > hash.revision } ?? compactionHashes.endIndex
    compactionHashes.insert(hash, at: next)
    if compactionHashes.count > CompactionHash.limit { compactionHashes.removeFirst() }
  }
}
