import EtcdAPI

/// Refuses membership changes that would cost the cluster its quorum, now or if the new member never starts: etcd's
/// `--strict-reconfig-check`.
struct MembershipChangeCheck {
  /// How long a member must have been connected to count as healthy (etcd's HealthInterval).
  static let healthInterval = Duration.seconds(5)

  var members: [Member]
  var memberID: UInt64
  var isStrict: Bool
  /// How long a member has been connected; nil if it isn't.
  var connectedTime: (UInt64) -> Duration?

  private var voters: [Member] { members.filter { !$0.isLearner } }
  /// Counts the members that have ever started. A member has no name until its first start.
  private func startedCount(_ members: [Member]) -> Int { members.count { !$0.name.isEmpty } }

  private var healthyVoterCount: Int {
    voters.count { $0.id == memberID || (connectedTime($0.id) ?? .zero) >= Self.healthInterval }
  }

  /// Checks that the cluster keeps its quorum with one more voter, which counts as down until it has started.
  func checkAdding() throws(EtcdError) {
    guard isStrict else { return }
    let quorum = (voters.count + 1) / 2 + 1
    // Always let a sole voter add a second voter, because that is how a restored cluster grows.
    if voters.count > 1 && startedCount(voters) < quorum { throw notEnoughStarted }
    if voters.count > 1 && healthyVoterCount < quorum { throw notEnoughHealthy }
  }

  func checkRemoving(_ id: UInt64) throws(EtcdError) {
    guard isStrict, let member = members.first(where: { $0.id == id }), !member.isLearner else { return }
    let remainingVoters = voters.filter { $0.id != id }
    if remainingVoters.isEmpty {
      throw .memberNotEnoughStarted.explained(
        cause: "a cluster's only member can't be removed", remedy: "to stop the node, end its process")
    }
    let quorum = remainingVoters.count / 2 + 1
    if startedCount(remainingVoters) < quorum { throw notEnoughStarted }
    // Allow removing a member that is down, because the cluster loses no healthy voter.
    if id != memberID && connectedTime(id) == nil { return }
    if healthyVoterCount - 1 < quorum { throw notEnoughHealthy }
  }

  /// - Parameter raftStatus: the status of the leader.
  func checkPromoting(_ id: UInt64, _ raftStatus: RaftStatus) throws(EtcdError) {
    guard let match = raftStatus.progress.first(where: { $0.id == id })?.match else { throw .memberNotFound }
    // As in etcd, a learner is ready when it has 90% of the leader's log.
    let readyShare = 0.9
    if Double(match) < readyShare * Double(raftStatus.lastIndex) {
      throw .memberLearnerNotReady.explained(
        cause: "the learner has replicated \(match) of \(raftStatus.lastIndex) log entries",
        remedy: "wait until the learner has caught up with the leader")
    }
    let quorum = (voters.count + 1) / 2 + 1
    if isStrict && startedCount(voters) + 1 < quorum { throw notEnoughStarted }  // The learner counts as started.
  }

  private var notEnoughStarted: EtcdError {
    let unstartedURLs = members.filter(\.name.isEmpty).flatMap(\.peerUrls).joined(separator: ", ")
    return .memberNotEnoughStarted.explained(
      cause: unstartedURLs.isEmpty ? nil : "the members with the peer URLs \(unstartedURLs) have never started",
      remedy: "first start or remove the members that have not started")
  }

  private var notEnoughHealthy: EtcdError {
    .unhealthy.explained(
      cause: """
        only \(healthyVoterCount) of \(voters.count) members have been connected for at least \
        \(Self.healthInterval.components.seconds) seconds
        """,
      remedy: "start any members that are down, then wait a few seconds and try again")
  }
}
