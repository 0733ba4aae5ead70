import EtcdAPI
import EtcdState
import Replication

extension Refusal {
  /// etcd's error for the refusal. Without a quorum, it names the missing members.
  func error(_ stateMachine: StateMachine, _ links: (any PeerLinks)?) -> EtcdError {
    switch self {
    case .noLeader:
      .noLeader.explained(cause: Self.quorumCause(stateMachine, links), remedy: "start the members that are down")
    case .lost:
      .leaderChanged.explained(
        cause: "another member became leader before the request was committed, so the request had no effect",
        remedy: "try again")
    case .unknown: .timeout.explained(cause: "the request may or may not have been applied")
    case .leaderFailed:
      .timeoutDueToLeaderFailure.explained(cause: "the request may or may not have been applied")
    case .tooMany: .tooManyRequests
    case .impossible: .memberNotEnoughStarted.explained(cause: "the cluster would have no voting members left")
    case .removed: .stopped.explained(cause: "the member was removed from the cluster")
    }
  }

  private static func quorumCause(_ stateMachine: StateMachine, _ links: (any PeerLinks)?) -> String {
    let voters = stateMachine.membership.members.filter { !$0.isLearner }
    let lost = voters.filter { $0.id != stateMachine.memberID && links?.connectedTime(of: $0.id) == nil }
    let reached = voters.count - lost.count
    let quorum = voters.count / 2 + 1
    if reached >= quorum { return "no leader has been elected yet" }
    let names = lost.map { $0.name.isEmpty ? "\(StoredMember.key(of: $0.id)) (never started)" : $0.name }
    return "\(reached) of \(voters.count) members can be reached and \(quorum) are needed; missing: "
      + names.joined(separator: ", ")
  }
}
