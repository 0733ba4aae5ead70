import EtcdAPI

// The checks that precede removing or promoting a member.
extension Observation {
  package func member(at peerURLs: [String]) -> Member? {
    members.first { $0.peerUrls.contains(where: peerURLs.contains) }
  }

  /// The endpoint for a membership change. The leader is best, because older followers don't forward the auth token.
  ///
  /// - Parameter member: a member that is about to be removed, and would therefore stop before it responds.
  package func endpointForChange(avoiding member: UInt64? = nil) -> String? {
    let usable = serving.filter { $0.isGiven && $0.id != member }
    return usable.preferring { $0.isLeader == true }.first?.endpoint
  }

  func keepsQuorum(afterRemoving member: Member) -> Bool { voters(without: member.id)?.haveWorkingQuorum == true }

  /// Describes a member's state, and the quorum after its removal; nil if the cluster has no such member.
  package func removalImpact(ofMember id: UInt64) -> String? {
    guard let member = members.first(where: { $0.id == id }) else { return nil }
    let state = "\(knownName(of: member) ?? member.title) \(state(of: member))"
    if member.isLearner { return "\(state); it is a learner" }
    guard let others = voters(without: id) else { return "\(state); it is the only voting member" }
    if let voters, voters.areTooFew { return "\(state); the removal will fail without quorum: \(voters.shortage)" }
    let text = "\(state); \(others.quorumAfterRemovalText)"
    if others.haveWorkingQuorum { return text }
    if others.unknown > 0 || serving.isEmpty {
      return "\(text), but only \(others.working) could be confirmed as healthy"
    }
    return "\(text), but only \(others.working) would be available"
  }

  /// Why removing this member would certainly lose quorum; nil if it wouldn't, or if that is unknown.
  package func lossOfQuorum(byRemoving id: UInt64) -> String? {
    guard !serving.isEmpty, members.contains(where: { $0.id == id && !$0.isLearner }), let others = voters(without: id),
      others.working + others.unknown < others.quorum, let unavailable = unavailableVotersText(except: id)
    else { return nil }
    return "\(unavailable); \(others.quorumAfterRemovalText)"
  }

  /// Why writes might fail after this member's removal; nil if they are known to continue.
  package func obstacle(toRemoving member: Member) -> String? {
    if member.isLearner { return nil }
    guard keepsQuorum(afterRemoving: member) else { return removalImpact(ofMember: member.id) }
    // With two voters, let `acceptsPause` skip the quorum check, because the removal lowers the quorum to one.
    return obstacle(toTakingDown: member, acceptsPause: needsEveryVoter)
  }

  /// Why a learner is not ready for promotion; nil if promotion may be requested. etcd then makes its own check.
  ///
  /// - Parameter index: a recent Raft index of the leader.
  package func obstacle(toPromoting learner: Member, reaching index: UInt64) -> String? {
    switch condition(of: learner) {
    case .serving, .refusing, .unreachable:
      guard let applied = probe(of: learner)?.status?.raftAppliedIndex, applied < index else { return nil }
      return "\(learner.title) has applied \(applied) of \(index) Raft entries"
    case .unknown:
      if var votersAfterPromotion = voters {
        votersAfterPromotion.count += 1
        if votersAfterPromotion.haveWorkingQuorum { return nil }  // Safe even if the learner turns out to be down.
      }
      return "the new member cannot be reached from this machine; pass its address with --endpoints"
    case .unstarted, .down, .leaderless, .stalled:
      if isHeardByPeers(learner) == true { return "the new member is connected and is receiving data from the leader" }
      if learner.name.isEmpty { return "the new member has not started" }
      return "\(learner.title) \(state(of: learner))"
    case .foreign: return "\(learner.title) \(state(of: learner))"
    }
  }
}

extension Voters {
  fileprivate var quorumAfterRemovalText: String {
    "after the removal, quorum will require \(quorum) of \(count) members"
  }
}
