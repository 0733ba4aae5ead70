import EtcdAPI
import EtcdState
import Replication

/// Receives messages and questions from other members.
extension EtcdNode: NetworkNode {
  public func receive(_ messages: [RaftMessage]) { replicator?.receive(messages.map { .message($0) }) }
  public func receive(_ snapshot: SnapshotMessage) { replicator?.receive([.snapshot(snapshot)]) }
  public func reportUnreachable(_ member: UInt64) { replicator?.receive([.unreachable(member)]) }
  public func reportLost(_ member: UInt64) { replicator?.receive([.lost(member)]) }
  public func reportSnapshot(to member: UInt64, isDelivered: Bool) {
    replicator?.receive([.snapshotSent(to: member, isDelivered: isDelivered)])
  }
  public func reportRemoved() { stopAfterRemoval() }
  public func hasRemoved(_ member: UInt64) -> Bool {
    stateMachine.membership.removed.contains(member)
  }

  public func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void) {
    switch question {
    case .renewLease(let id):
      guard stateMachine.isPrimary else { return then(.failure(.notLeader)) }
      var request = LeaseKeepAliveRequest()
      request.id = id
      leaseKeepAlive(request, by: .root) { then($0.map { .leaseRenewed(timeToLive: $0.ttl) }) }
    case .timeToLive(let request):
      guard stateMachine.isPrimary else { return then(.failure(.notLeader)) }
      leaseTimeToLive(request, by: .root) { then($0.map { .timeToLive($0) }) }
    case .promote(let id, _):
      guard raftStatus.role == .leader else { return then(.failure(.notLeader)) }
      var request = MemberPromoteRequest()
      request.id = id
      memberPromote(request, by: .root) { then($0.map { .promoted($0.members) }) }
    case .hashKV(let revision):
      var request = HashKVRequest()
      request.revision = revision
      // Use the hashes cached at compactions only if the compaction hash check is enabled. The other corruption checks
      // need a fresh hash, because they ignore a hash whose compact revision differs from the current one.
      hashKV(request, by: .root, usesCache: configuration.compactionHashInterval != nil) {
        then($0.map { .hashKV($0) })
      }
    case .members:
      then(.success(.members(clusterID: clusterID, stateMachine.membership.members)))
    case .versions: then(.success(.versions(server: EtcdRelease.version, cluster: clusterVersion)))
    }
  }

  /// Asks the leader a question that only it can answer. The caller's permission must have been checked.
  /// - Parameter answer: converts the leader's answer into the response; returns nil if it has the wrong type.
  func askLeader<Response: ResponseWithHeader>(
    _ question: PeerQuestion, then: @escaping Completion<Response>,
    answer: @escaping @Sendable (PeerAnswer) -> Response?
  ) {
    let leader = raftStatus.leader
    guard let links, leader != 0 else { return then(.failure(Refusal.noLeader.error(stateMachine, links))) }
    links.ask(leader, question, timeout: configuration.requestTimeout) { [self] result in
      then(
        result.map {
          guard var response = answer($0) else { preconditionFailure("\(question) was answered by \($0)") }
          fill(&response.header)
          return response
        })
    }
  }
}
