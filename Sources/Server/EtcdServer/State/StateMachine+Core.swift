import EtcdState
import MVCC

extension StateMachine {
  /// The mutable state that the state machine's lock protects.
  struct Core: Sendable {
    var state: ClusterState
    var quota: Quota
    var watches = WatchTable()
    var expiry = ExpiryQueue()
    var tokens: SimpleTokens
    /// The last entry that was applied.
    var position: LogPosition
    /// Whether this member leads, and so revokes the leases that expire.
    var isPrimary = false
    /// Whether this member leads and is the only voter. Its state then has everything that was ever acknowledged.
    var commitsAlone = false
    var isApplyingLongWrite = false
    /// The callbacks of the watches that are waiting for events.
    var wakers = WatchSlots<Waker>()
    var expiresLeases = true
    /// The next time at which to look for expired leases, if one is scheduled.
    var scheduledExpiry: Duration?
    /// True once no member can be running etcd 3.4, even if the cluster has no version yet.
    var excludesEtcd34 = false
    /// The number of renewals per lease that wait for leadership to be confirmed. Such a lease doesn't expire.
    var holdCounts: [Int64: Int] = [:]
    /// Renewals of expired leases, to retry once the lease is revoked or this member no longer leads.
    var awaitingRevocation: [Int64: [Waker]] = [:]
    /// The leases whose checkpoint is being proposed, each with the renewals that wait for it.
    var awaitingCheckpoint: [Int64: [Waker]] = [:]
    /// The hashes taken at the latest compactions, ascending by revision.
    var compactionHashes: [CompactionHash] = []
    /// Whether compacted revisions are being removed, and the calls to make when that is done.
    var isSweeping = false
    var sweepWaiters: [@Sendable () -> Void] = []
    /// Whether a node without a log refuses all writes.
    var areWritesSuspended = false
    /// Whether another node has taken over the leases.
    var hasHandedOverLeases = false
    var isClosed = false
  }
}

extension StateMachine.Core {
  /// Applies the settings that checkpoints don't store.
  mutating func configure(_ configuration: NodeConfiguration) {
    state.minimumLeaseTimeToLive = configuration.minimumLeaseTimeToLive
    state.maxLearners = configuration.maxLearners
    expiresLeases = configuration.expiresLeases
  }

  var checkpoint: Checkpoint { Checkpoint(state: state, position: position) }

  var databaseSize: Int64 { Int64(Checkpoint.estimatedSize(of: state)) }
}

/// Wakes something that waits for the state, such as a watch. Called once, outside all locks.
///
/// This is a struct because a bare closure is allocated again whenever it is put into a collection or taken out.
struct Waker: Sendable {
  let action: @Sendable () -> Void

  func callAsFunction() { action() }
}
