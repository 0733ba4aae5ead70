import EtcdAPI
import EtcdState

/// Tracks when a starting member can serve clients.
///
///     behind -- leader and version known --> catching up -- applied here --> ready     clients are served
///        ^                                        |
///        +------------- 1 s, failed --------------+
///
/// A member that has been part of the cluster before also lets clients read after 5 seconds without a leader.
struct Readiness: Sendable {
  enum Stage: Sendable { case behind, catchingUp, ready }

  var stage = Stage.behind
  var isOpenToClients = false
  var awaitingReadiness: [@Sendable () -> Void] = []
  var awaitingOpening: [@Sendable () -> Void] = []
}

extension EtcdNode {
  /// Calls back once the member is ready, as etcd defines it: the cluster has a leader and knows this member's name and
  /// client URLs, and this member has applied every write acknowledged before it started. A client that switches to
  /// this member therefore finds no older data than it has already seen.
  public func whenReady(_ then: @escaping @Sendable () -> Void) {
    let isReady = duties.withLock { duties in
      if duties.readiness.stage == .ready || replicator == nil { return true }
      duties.readiness.awaitingReadiness.append(then)
      return false
    }
    if isReady { then() }
  }

  /// Calls back once clients can connect: when the member is ready, or when it has found no leader. Without a leader,
  /// clients can still read and back up this member's data, which may be the last copy.
  public func whenOpenToClients(_ then: @escaping @Sendable () -> Void) {
    let isOpenToClients = duties.withLock { duties in
      if duties.readiness.isOpenToClients || replicator == nil { return true }
      duties.readiness.awaitingOpening.append(then)
      return false
    }
    if isOpenToClients { then() }
  }

  /// Catches up with the leader, then publishes this member's name if necessary. A member with peers does nothing until
  /// it knows the cluster version, which determines the format of the log entry that publishes the name.
  func catchUp() {
    guard duties.withLock({ $0.readiness.stage == .behind }) else { return }
    let membership = stateMachine.membership
    var hasPeers: Bool { membership.members.map(\.id) != [memberID] }
    if membership.clusterVersion.isEmpty && hasPeers { return }
    duties.withLock { $0.readiness.stage = .catchingUp }
    let retryOnError: Completion<Void> = { [weak self] _ in self?.catchUpLater() }
    whenCurrent(or: retryOnError) { [weak self] in
      guard let self else { return }
      let member = stateMachine.membership[memberID]
      if configuration.mustPublish(over: member) { publish() } else { becomeReady() }
    }
  }

  /// Publishes this member's name and client URLs to the cluster.
  private func publish() {
    propose(configuration.attributes(of: memberID), by: .anonymous) { [weak self] result in
      guard let self else { return }
      switch result {
      case .success:
        logger.info(
          "published local member to cluster through raft",
          metadata: ["local-member-id": "\(StoredMember.key(of: memberID))"])
        becomeReady()
      case .failure(let error):
        logger.warning(
          "failed to publish local member to cluster through raft", metadata: ["error": "\(error.message)"])
        catchUpLater()
      }
    }
  }

  private func catchUpLater() { runtime.after(.seconds(1)) { [weak self] in self?.resetCatchUp() } }

  /// Makes the next status update restart ``catchUp()``, unless the member is ready. Call it after installing a
  /// snapshot, which may contain the entry that ``publish()`` is still waiting for.
  func resetCatchUp() {
    duties.withLock { if $0.readiness.stage == .catchingUp { $0.readiness.stage = .behind } }
  }

  private func becomeReady() {
    let waiting = duties.withLock { duties in
      duties.readiness.stage = .ready
      return exchange(&duties.readiness.awaitingReadiness, with: [])
    }
    openToClients()
    for call in waiting { call() }
  }

  func openToClients() {
    let waiting = duties.withLock { duties in
      duties.readiness.isOpenToClients = true
      return exchange(&duties.readiness.awaitingOpening, with: [])
    }
    for call in waiting { call() }
  }

  // MARK: Without a leader

  /// How long a starting member looks for a leader before it lets clients connect without one.
  private static let leaderTimeout = Duration.seconds(5)

  /// Lets clients connect if no leader is found. A member that has never been part of the cluster waits, because it has
  /// no data yet.
  func openToClientsIfNoLeaderAppears() {
    runtime.after(Self.leaderTimeout) { [weak self] in
      guard let self, !stateMachine.isClosed, !duties.withLock({ $0.readiness.isOpenToClients }) else { return }
      guard raftStatus.leader == 0, stateMachine.hasTakenPart else { return openToClientsIfNoLeaderAppears() }
      logger.warning(
        "found no leader; serving only this member's local data",
        metadata: ["local-member-id": "\(StoredMember.key(of: memberID))"])
      openToClients()
    }
  }
}
