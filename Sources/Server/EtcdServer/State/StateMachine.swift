import EtcdAPI
import EtcdState
import Logging
import MVCC
import Synchronization

/// Holds a member's state: applies committed entries to it, and answers reads from it. Knows neither Raft nor clients.
///
///     proposalGate   decides which commands may go into the log
///     apply          entries in the order of the log -> a result for each; wakes the watches that they concern
///     read           answers under the lock: only what takes a few microseconds
///     snapshot       copies the state in constant time, for reads that take longer
///     install        replaces the state with a received checkpoint
final class StateMachine: Sendable {
  let memberID: UInt64
  let configuration: NodeConfiguration
  let credentials: Credentials
  let quota: Quota
  let runtime: any NodeRuntime
  let metrics: NodeMetrics
  let logger: Logger
  let core: Mutex<Core>

  /// Everything behind the lock.
  struct Core: Sendable {
    var state: ClusterState
    var watches = WatchTable()
    var expiry = ExpiryQueue()
    var tokens: SimpleTokens
    /// The last entry that was applied.
    var position: LogPosition
    /// Whether this member leads, and so revokes the leases that expire.
    var isPrimary = false
    /// Whether this member leads and is the only voter. Its state then has everything that was ever acknowledged.
    var commitsAlone = false
    /// Wake the watches that wait for something to read.
    var wakers: [WatchTable.ID: Waker] = [:]
    /// The next time at which to look for expired leases, if one is scheduled.
    var scheduledExpiry: Duration?
    /// True once no member can be running etcd 3.4, even if the cluster has no version yet.
    var excludesEtcd34 = false
    /// Called when an expired lease has been revoked, or when this member no longer leads.
    var awaitingRevocation: [Int64: [Waker]] = [:]
    /// The leases whose checkpoint is being proposed, each with the renewals that wait for it.
    var awaitingCheckpoint: [Int64: [Waker]] = [:]
    /// Ascending by revision.
    var compactionHashes: [CompactionHash] = []
    /// Whether compacted revisions are being removed, and the calls to make when that is done.
    var isSweeping = false
    var sweepWaiters: [@Sendable () -> Void] = []
    var isClosed = false
  }

  /// - Parameters:
  ///   - position: the last entry that `state` has applied.
  ///   - isAlone: whether there is no log and never another member, as in memory.
  /// - Throws: the configuration's `--auth-token` is invalid.
  init(
    _ state: ClusterState, at position: LogPosition, memberID: UInt64, isAlone: Bool, configuration: NodeConfiguration,
    runtime: any NodeRuntime, metrics: NodeMetrics
  ) throws(EtcdError) {
    self.memberID = memberID
    self.configuration = configuration
    self.runtime = runtime
    self.metrics = metrics
    logger = configuration.logger
    quota = Quota(configuration)
    credentials = try Credentials(configuration)
    var core = Core(
      state: state, tokens: SimpleTokens(lifetime: configuration.authTokenTimeToLive), position: position,
      isPrimary: isAlone, commitsAlone: isAlone)
    core.configure(configuration)
    core.renewLeases(now: runtime.now, extension: configuration.electionTimeout)
    self.core = Mutex(core)
  }

  var now: Duration { runtime.now }

  // MARK: Reading

  /// Answers under the lock. The response gets the current revision unless it has its own.
  func read<Response: ResponseWithHeader>(
    _ body: (inout Core) throws(EtcdError) -> Response
  ) throws(EtcdError) -> Response {
    try core.withLock { core throws(EtcdError) in
      if core.isClosed { throw .stopped }
      var response = try body(&core)
      if response.header.revision == 0 { response.header.revision = core.state.store.revision }
      return response
    }
  }

  /// The state as it is now. Later writes don't change it.
  func snapshot() throws(EtcdError) -> ClusterState {
    let state = core.withLock { $0.isClosed ? nil : $0.state }
    guard let state else { throw .stopped }
    return state
  }

  /// The content of a checkpoint written now. Nil while this member applies entries from before it was added: the
  /// checkpoint would lack the member itself.
  var checkpoint: Checkpoint? {
    core.withLock { core in
      core.state.membership[memberID] == nil ? nil : Checkpoint(state: core.state, position: core.position)
    }
  }

  /// The members to connect with, as far as this one knows.
  ///
  /// A joining member applies the log from its first entry. Until it reaches its own addition, the members that the
  /// cluster named when it was asked are newer than those of the state.
  var knownMembers: [Member] {
    let membership = core.withLock { $0.state.membership }
    if case .joining(_, let members) = configuration.bootstrap, membership[memberID] == nil,
      !membership.removed.contains(memberID)
    {
      return members
    }
    return membership.members
  }

  // MARK: Closing

  /// Ends all watches, and refuses further reads.
  func close() {
    let wakers = core.withLock { core in
      core.isClosed = true
      defer { core.wakers = [:] }
      return core.wakers.values + core.takeAwaitingRevocation()
    }
    for wake in wakers { wake() }
  }
}

/// Wakes something that waits for the state, such as a watch. Called once, outside all locks.
///
/// A struct, because a bare closure is allocated again each time that it is put into a collection or taken out.
struct Waker: Sendable {
  let action: @Sendable () -> Void

  func callAsFunction() { action() }
}
