import DiskIO
import EtcdAPI
import EtcdState
import Raft
import Replication

extension EtcdNode {
  /// Starts a node.
  ///
  /// A sole voter leads and has applied its log when this returns. As in etcd, a new cluster begins at revision 1 and
  /// term 2, with four entries in its log:
  ///
  ///     index 1  term 1   the member joins
  ///           2       2   the leader's empty entry
  ///           3       2   the member's name and client URLs
  ///           4       2   the cluster's version
  public static func boot(
    _ configuration: NodeConfiguration = .inMemory, in environment: NodeEnvironment = NodeEnvironment()
  ) throws(EtcdError) -> EtcdNode {
    let node = try recover(configuration, in: environment)
    try node.start()
    return node
  }

  /// Starts a node in memory with the data of a backup, as the only member of a new cluster. The backup's leases are
  /// paused until their first renewal, because the clients that kept them alive aren't connected.
  package static func boot(
    _ configuration: NodeConfiguration, copying backup: ClusterState, in environment: NodeEnvironment
  ) throws(EtcdError) -> EtcdNode {
    var state = backup
    var configuration = configuration
    configuration.originalMembers = state.membership.members
    state.resetMembership()
    let node = try begin(configuration, inMemory: state, in: environment)
    try node.start()
    return node
  }

  /// Creates a node from its storage, and connects it with the other members. It can exchange peer requests, but it
  /// takes no part in elections and gets no new entries before ``start()``.
  public static func recover(
    _ configuration: NodeConfiguration, in environment: NodeEnvironment
  ) throws(EtcdError) -> EtcdNode {
    if case .folder(let folder) = configuration.durability {
      let metrics = NodeMetrics()
      let identity = try configuration.identity
      let (storage, recovered) = try FolderStorage.open(
        folder, walFolder: configuration.walFolder, on: environment.disk, runtime: environment.runtime,
        identity: identity, dropsV2Keys: configuration.dropsV2Keys,
        checkpointEntryCount: configuration.snapshotCount, retention: configuration.retention,
        logger: configuration.logger, metrics: metrics)
      var environment = environment
      environment.disk = storage.disk
      return try recover(configuration, on: storage, recovered, in: environment, metrics: metrics)
    }
    return try begin(
      configuration, inMemory: ClusterState(minimumLeaseTimeToLive: configuration.minimumLeaseTimeToLive),
      in: environment)
  }

  /// Begins to take part in the cluster. Until then, only `--force-new-cluster` modifies an existing data directory.
  public func start() throws(EtcdError) {
    try refusePeersWithoutNetwork()
    if let failure = try replicator?.start(with: links) { serveReadOnly(because: failure) }
    // Check again: starting commits the last entries of the log, which may add a member.
    try refusePeersWithoutNetwork()
    beginDuties()
  }

  /// Throws if this node has no peer network, unless it is the cluster's only member.
  private func refusePeersWithoutNetwork() throws(EtcdError) {
    let members = stateMachine.membership.members
    guard links == nil, members.map(\.id) != [memberID] else { return }
    throw EtcdError(
      .failedPrecondition, "the data directory belongs to a cluster of several members",
      cause: "the cluster's members are \(members.map { StoredMember.key(of: $0.id) }.joined(separator: ", "))",
      remedy: """
        connect to the cluster with --endpoints, or start this member with `etch serve` and its usual flags. To \
        only read its keys, use --from-snapshot. If the other members are permanently lost, see `help incidents`
        """
    )
  }

  /// Creates a node in memory from a state that has no members yet.
  static func begin(
    _ configuration: NodeConfiguration, inMemory state: ClusterState, in environment: NodeEnvironment
  ) throws(EtcdError) -> EtcdNode {
    precondition(environment.connect == nil, "a member of several needs a disk, if only in memory, to keep its vote on")
    let identity = try configuration.identity
    let stateMachine = try StateMachine(
      state, at: LogPosition(term: 2), memberID: identity.nodeID, isAlone: true, configuration: configuration,
      runtime: environment.runtime, metrics: NodeMetrics())
    let node = EtcdNode(stateMachine, replicator: nil, identity: identity, environment: environment)
    var version = MembershipClusterVersionSetRequest()
    version.ver = NodeConfiguration.clusterVersion
    let emptyLeaderEntry: LogCommand? = nil
    let initialEntries: [LogCommand?] = [
      .membership(RaftConfChange(adding: configuration.initialMembers[0])), emptyLeaderEntry,
      configuration.attributes(of: identity.nodeID), .clusterVersion(version),
    ]
    _ = node.applyInMemory(initialEntries.map { AppliedEntry(command: $0) }[...])
    return node
  }

  /// Starts a node from recovered storage.
  static func boot(
    _ configuration: NodeConfiguration, on storage: any Storage, recovered: RecoveredState,
    in environment: NodeEnvironment = NodeEnvironment(), metrics: NodeMetrics = NodeMetrics()
  ) throws(EtcdError) -> EtcdNode {
    let node = try recover(configuration, on: storage, recovered, in: environment, metrics: metrics)
    try node.start()
    return node
  }

  /// Creates a node from recovered storage. If the storage is empty, also bootstraps a new cluster.
  private static func recover(
    _ configuration: NodeConfiguration, on storage: any Storage, _ recovered: RecoveredState,
    in environment: NodeEnvironment, metrics: NodeMetrics
  ) throws(EtcdError) -> EtcdNode {
    let identity = recovered.identity
    var log = recovered
    var initialEntries: [RaftEntry] = []
    // Begin a cluster only if the stored identity is the configured one. Otherwise, the empty log belongs to a joining
    // member that stopped before it received any entries.
    if recovered.isFresh, try configuration.identity == identity {
      initialEntries = log.beginCluster(of: configuration.initialMembers)
    }
    if configuration.forcesNewCluster { initialEntries += try log.removeOtherMembers() }
    if !initialEntries.isEmpty { try storage.append(initialEntries, hardState: log.hardState) }

    // Keep the entries from before the checkpoint (the backend file) only if there can be other members to catch up.
    let catchUpEntries = environment.connect == nil ? [] : log.earlierEntries
    var snapshot = RaftSnapshotMetadata()
    // Use the oldest entry as the snapshot position, because Raft needs the term of the entry before its first one.
    snapshot.index = catchUpEntries.first?.index ?? log.position.index
    snapshot.term = catchUpEntries.first?.term ?? log.position.term
    snapshot.confState = log.state.membership.confState
    let raft = Raft(
      id: identity.nodeID, settings: configuration.raftSettings, hardState: log.hardState, snapshot: snapshot,
      entries: Array(catchUpEntries.dropFirst()) + log.entries, applied: log.position.index, seed: environment.seed)
    let stateMachine = try StateMachine(
      log.state, at: log.position, memberID: identity.nodeID, isAlone: false, configuration: configuration,
      runtime: environment.runtime, metrics: metrics)
    stateMachine.recoverTokens(from: log.earlierEntries)
    let replicator = Replicator(
      Replica(raft, timeouts: configuration.timeouts, seed: environment.seed, retention: configuration.logRetention),
      applyingTo: stateMachine, storage: storage)
    let node = EtcdNode(
      stateMachine, replicator: replicator, identity: identity, environment: environment,
      brokenLogCopy: recovered.brokenLogCopy)
    let unconfirmed = log.entries.filter { $0.index > log.hardState.commit }
    try replicator.recover(unconfirmed: unconfirmed) { [weak node] notice in node?.handle(notice) }
    if let connect = environment.connect {
      let links = connect(node, identity)
      // Set the members after replaying the log, because the checkpoint may predate the last membership change.
      links.setMembers(stateMachine.knownMembers)
      node.links = links
    }
    return node
  }

  /// Starts the background work: lease expiry, compaction, Raft's clock and corruption checks.
  private func beginDuties() {
    if let expiry = stateMachine.expiryToSchedule() { scheduleExpiry(at: expiry) }
    stateMachine.resumeSweep()
    beginLeaseCheckpoints()
    beginAutoCompaction(configuration.autoCompaction)
    // Tick slowly without other members, because only checkpoints then need the clock.
    if replicator != nil { startTicking(every: links == nil ? .seconds(1) : configuration.heartbeatInterval) }
    if links != nil {
      openToClientsIfNoLeaderAppears()
      beginCorruptChecks()
      if hasRemoved(memberID) { stopAfterRemoval() }
    }
  }

  /// Drives the replicator's clock for as long as the node runs.
  private func startTicking(every interval: Duration) {
    runtime.after(interval) { [weak self] in
      guard let self, !stateMachine.isClosed else { return }
      replicator?.tick()
      startTicking(every: interval)
    }
  }
}
