import Essentials
import EtcdAPI

// The decisions of a rolling operation: which member is next, who takes over leadership, and when a member is back.
extension Observation {
  /// True if a restarted member is ready. Peer traffic starts before the member has caught up, so it counts as evidence
  /// only if this client can't reach the advertised client URLs.
  package func isBack(_ member: Member) -> Bool {
    switch condition(of: member) {
    case .serving: true
    case .unreachable: !canReachAdvertisedURLs
    default: false
    }
  }

  /// True if a new member has published its name, or is exchanging traffic with its peers, which happens earlier.
  package func hasJoined(_ member: Member) -> Bool { !member.name.isEmpty || isHeardByPeers(member) == true }

  /// The expected members that the member list lacks. Empty without quorum, because the list may then be out of date.
  package func removedMembers(among expected: [Member]) -> [Member] {
    if serving.isEmpty || members.isEmpty { return [] }
    return expected.filter { member in !members.contains { $0.id == member.id } }
  }

  package func leads(_ member: Member) -> Bool { leader?.member?.id == member.id }

  /// True if the cluster is so small that it loses quorum whenever a voter is down.
  package var needsEveryVoter: Bool { voterCount <= 2 }

  /// Members that are already unavailable come first, because taking them down does no harm. The leader comes last, so
  /// that leadership is transferred only once.
  package func inRollingOrder(_ members: [Member]) -> [Member] {
    let unavailable = members.filter { !works($0) }
    let followers = members.filter { works($0) && !leads($0) }
    let leaders = members.filter { works($0) && leads($0) }
    return unavailable + followers + leaders
  }

  /// Why a member must not be restarted or defragmented now; nil if that is safe.
  ///
  /// - Parameter acceptsPause: true if the user was warned that the cluster will be unavailable in the meantime.
  package func obstacle(toTakingDown member: Member, acceptsPause: Bool) -> String? {
    guard let voters, !serving.isEmpty else {
      if mayHaveQuorumElsewhere {
        return "most members are out of reach, and may need \(member.title) for their quorum"
      }
      if condition(of: member) == .down { return nil }
      // Keep a survivor running: it can provide a snapshot now, but would answer nothing after a restart.
      return "the cluster has no quorum, so \(member.title) could not rejoin after a restart"
    }
    if acceptsPause { return nil }
    // A member that seems stalled or down may still be voting, so allow stopping it only if the others have quorum.
    if !works(member), voters.haveWorkingQuorum { return nil }
    return objection(toStopping: member)
  }

  /// The best voter to take over leadership from this one; nil if there is none. A voter with a broken link doesn't
  /// qualify, because the member at the other end would be cut off from the leader.
  ///
  /// - Parameter preferred: the members that the operation has already processed.
  package func nextLeader(after member: Member, preferring preferred: Set<UInt64>) -> Member? {
    let disconnectedIDs = Set(brokenLinks.filter { !$0.contains(member.id) }.joined())
    let voters = members.filter { $0.id != member.id && !$0.isLearner && works($0) }
    let intact = voters.preferring { !hasSuspectData($0) }
    let connected = intact.filter { !disconnectedIDs.contains($0.id) }
    let candidates = connected.preferring { preferred.contains($0.id) }
    return candidates.max(of: { probe(of: $0)?.status?.raftAppliedIndex ?? 0 })
  }

  /// Describes each unavailable voter by its name and state; nil if there is none.
  package func unavailableVotersText(except member: UInt64? = nil) -> String? {
    let unavailable = members.filter { !$0.isLearner && $0.id != member && !works($0) }
    if unavailable.isEmpty { return nil }
    return list(unavailable.map { "\($0.title) \(state(of: $0))" })
  }

  /// The member's uptime as text, such as `up for 3 days`; nil without metrics.
  package func uptime(of member: Member) -> String? {
    guard let startTime = probe(of: member)?.startTime else { return nil }
    return "up for \(durationText(time.timeIntervalSince1970 - startTime))"
  }
}
