import EtcdAPI
import EtcdState
import Raft

/// The mutable state of a node's background work, such as its startup, its periodic checks and its failures.
struct Duties: Sendable {
  var readiness = Readiness()
  /// Whether the cluster version is being determined.
  var isDecidingVersion = false
  /// The newest compacted revision whose hash was equal on all members.
  var lastAgreedCompaction: Int64 = 0
  /// Whether this member is shutting down after its removal. Several peers may report the same removal.
  var isLeaving = false
  /// Why the replicator has stopped.
  var failure: EtcdError?
  /// The error for writes while a server's data directory is deleted, moved or replaced.
  var directoryLoss: EtcdError?
  /// Whether the member serves only reads because it started on a full disk. Applies to single-member clusters only.
  var isReadOnly = false
}

extension EtcdNode {
  /// The shortest time without a leader after which this member starts an election.
  public var electionTimeout: Duration { configuration.electionTimeout }

  /// The member's view of its cluster.
  public var raftStatus: RaftStatus {
    if let replicator { return replicator.raftStatus }
    let position = stateMachine.position
    return RaftStatus(
      role: .leader, isLearner: false, term: position.term, leader: memberID, committed: position.index,
      applied: position.index, lastIndex: position.index, commitsAlone: true, progress: [])
  }

  func handle(_ notice: Replicator.Notice) {
    switch notice {
    case .status(let previous, let current): updateLeadership(from: previous, to: current)
    case .leaseExpiry(let time): scheduleExpiry(at: time)
    case .installedSnapshot: resetCatchUp()
    case .removed: stopAfterRemoval()
    case .directoryLoss(let loss): record(directoryLoss: loss)
    case .failed(let error): fail(with: error)
    }
  }

  /// Takes over the duties of a leader, or gives them up.
  private func updateLeadership(from previous: RaftStatus, to current: RaftStatus) {
    let isPrimary = current.role == .leader
    if previous.commitsAlone != current.commitsAlone { stateMachine.commitsAlone = current.commitsAlone }
    if previous.term != current.term || previous.leader != current.leader || previous.role != current.role {
      term.store(current.term, ordering: .relaxed)
      logLeaderChange(previous, current)
      if let expiry = stateMachine.setPrimary(isPrimary) { scheduleExpiry(at: expiry) }
    }
    if current.leader != 0 { catchUp() }  // Does nothing once the member is ready.
    if isPrimary && previous.role != .leader { decideClusterVersion() }
  }

  /// Performs a duty at intervals, whenever this member leads.
  func whileLeading(every interval: Duration, _ duty: @escaping @Sendable (EtcdNode) -> Void) {
    runtime.after(interval) { [weak self] in
      guard let self, !stateMachine.isClosed else { return }
      if raftStatus.role == .leader { duty(self) }
      whileLeading(every: interval, duty)
    }
  }

  private func logLeaderChange(_ previous: RaftStatus, _ current: RaftStatus) {
    if current.leader == previous.leader { return }
    let (id, leader) = (StoredMember.key(of: memberID), StoredMember.key(of: current.leader))
    if current.leader == 0 {
      logger.info("\(id) lost leader \(StoredMember.key(of: previous.leader)) at term \(current.term)")
    } else {
      metrics.leaderChanges.add()
      logger.info("\(id) elected leader \(leader) at term \(current.term)")
    }
  }

  // MARK: Stopping and transferring leadership

  /// Stops this member, because its cluster has removed it.
  func stopAfterRemoval() {
    let wasAlreadyLeaving = duties.withLock { exchange(&$0.isLeaving, with: true) }
    if wasAlreadyLeaving { return }
    let error = EtcdError.memberRemoved.explained(
      cause: "member \(StoredMember.key(of: memberID)) was removed by `member remove` or --force-new-cluster",
      remedy: """
        keep the member's data directory until you have confirmed that the removal was intended; to rejoin, use \
        `member add NAME URL --wait`, and follow its steps
        """
    )
    logger.warning("\(error.message)", metadata: ["local-member-id": "\(StoredMember.key(of: memberID))"])
    // Keep running for a moment: the other members may still need to hear that the removal is committed.
    runtime.after(configuration.electionTimeout) { [ended] in ended(error) }
  }

  /// Transfers leadership before this member stops, so that clients don't have to wait for an election.
  func handOver() async {
    let raftStatus = raftStatus
    let candidates = raftStatus.progress.filter { $0.id != memberID && !$0.isLearner && $0.isActive }
    let successor = candidates.max { $0.match < $1.match }
    guard raftStatus.role == .leader, let successor else { return }
    await withCheckedContinuation { continuation in
      transfer(to: successor.id, within: configuration.electionTimeout) { _ in continuation.resume() }
    }
  }

  /// Transfers leadership to another member.
  /// - Parameter then: called once, with whether that member leads.
  func transfer(to member: UInt64, within timeout: Duration, then: @escaping @Sendable (Bool) -> Void) {
    guard let replicator else { return then(false) }
    replicator.receive([.transfer(to: member)])
    awaitLeader(member, until: now + timeout, then: then)
  }

  private func awaitLeader(_ member: UInt64, until end: Duration, then: @escaping @Sendable (Bool) -> Void) {
    if raftStatus.leader == member { return then(true) }
    if now >= end { return then(false) }
    runtime.after(.milliseconds(5)) { self.awaitLeader(member, until: end, then: then) }
  }
}

extension EtcdError {
  /// etcd's message for a member that was removed from its cluster.
  public static let memberRemoved = EtcdError(
    .failedPrecondition, "the member has been permanently removed from the cluster")
}
