import EtcdState
import MVCC

/// The hash of the history up to a compacted revision, from before it was compacted. As in etcd, it answers
/// requests for that revision, and the leader can compare it with those of members that have compacted again since.
struct CompactionHash: Sendable {
  /// The revision that was compacted.
  var revision: Int64
  /// The compaction before.
  var compactedRevision: Int64
  var hash: UInt32

  /// Most hashes that a member keeps, as in etcd.
  static let limit = 10
}

extension StateMachine {
  /// Computes the hash of a store that is being compacted at a revision, and keeps it.
  /// - Parameter store: as it was before.
  func keepHash(of store: Store, compactedAt revision: Int64) {
    // A request for the hash at revision 0 means the newest.
    guard revision > 0 else { return }
    // Ahead of the sweep, so that the hash is there when a physical compaction is answered.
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
