import Essentials
import EtcdAPI

// The decisions of a walk over the members: whose turn it is, who leads meanwhile, and when a member is back.
extension Observation {
  /// The best answer of a member; nil if it gave none.
  package func probe(of member: Member) -> Probe? {
    let own = probes.filter { $0.member?.id == member.id && condition(of: $0).isAnswering }
    return own.first { condition(of: $0) == .serving } ?? own.first
  }

  /// True if the member serves, or is at least connected to its peers where it can't be asked from here.
  package func works(_ member: Member) -> Bool { [.serving, .unreachable].contains(condition(of: member)) }

  /// A member connects to its peers before it has caught up. So that counts only where its clients' address is of no use.
  package func isBack(_ member: Member) -> Bool {
    condition(of: member) == .serving || works(member) && !areAddressesUsable
  }

  package func leads(_ member: Member) -> Bool { leader?.member?.id == member.id }

  /// True if the cluster has too few voters to do without one, even when all work.
  package var hasNoSpare: Bool { members.count { !$0.isLearner } <= 2 }

  /// Members that don't work come first, because their turn costs nothing. The leader comes last, so that the lead changes
  /// only once.
  package func inTurn(_ members: [Member]) -> [Member] {
    members.filter { !works($0) } + members.filter { works($0) && !leads($0) }
      + members.filter { works($0) && leads($0) }
  }

  /// The reason why a member must not be restarted or kept busy now; nil if it may.
  ///
  /// - Parameter acceptsPause: true if the user was told that the cluster pauses meanwhile.
  package func obstacle(toTurnOf member: Member, acceptsPause: Bool) -> String? {
    let condition = condition(of: member)
    guard let voters, !serving.isEmpty else {
      // A survivor still has data to save, and answers nothing after a start without a quorum.
      return condition == .down ? nil : "the cluster has no quorum, so \(member.title) would not come back"
    }
    // A member that seems stalled or down may still cast the deciding vote.
    if acceptsPause || !works(member) && voters.working >= voters.quorum { return nil }
    return objection(toStopping: member)
  }

  /// The voter to take over the lead from this one; nil if there is none.
  ///
  /// - Parameter preferred: those that have had their turn.
  package func heir(of member: Member, preferring preferred: Set<UInt64>) -> Member? {
    func rank(_ other: Member) -> (Int, Int, Int, UInt64) {
      let applied = probe(of: other)?.status?.raftAppliedIndex ?? 0
      let missed = brokenLinks.count { $0.contains(other.id) && !$0.contains(member.id) }
      return (suspects.contains(other) ? 0 : 1, -missed, preferred.contains(other.id) ? 1 : 0, applied)
    }
    return members.filter { $0.id != member.id && !$0.isLearner && works($0) }.max { rank($0) < rank($1) }
  }

  /// The endpoint for a change of the members. The leader's is best, because older followers don't pass a login on to it.
  ///
  /// - Parameter member: one that is about to be removed, and would stop before it answers.
  package func endpointForChange(avoiding member: UInt64? = nil) -> String? {
    let usable = serving.filter { $0.isGiven && $0.id != member }
    return (usable.first { $0.isLeader == true } ?? usable.first)?.endpoint
  }

  /// The newest entry that any member has in its log.
  package var newestIndex: UInt64 { reached.compactMap(\.status?.raftIndex).max() ?? 0 }

  /// `node-c does not answer`, for each voter that doesn't work; nil if all do.
  package func absences(except member: UInt64? = nil) -> String? {
    let absent = members.filter { !$0.isLearner && $0.id != member && !works($0) }
    return absent.isEmpty ? nil : Rules.list(absent.map { "\($0.title) \(state(of: $0))" })
  }

  /// The reason why writes would end with this member's removal; nil if they would go on, or if that is unknown.
  package func lossOfQuorum(byRemoving id: UInt64) -> String? {
    guard !serving.isEmpty, members.contains(where: { $0.id == id && !$0.isLearner }), let others = voters(without: id),
      others.working + others.unknown < others.quorum
    else { return nil }
    return "\(absences(except: id) ?? ""); \(others.quorum) of \(others.count) members must then be up for writes"
  }

  /// `up for 3 days`; nil without metrics.
  package func uptime(of member: Member) -> String? {
    probe(of: member)?.startTime.map { "up for \(Rules.span(time.timeIntervalSince1970 - $0))" }
  }
}

extension Probe {
  package var startTime: Double? { metrics?[.startTime] }

  /// True if another process answers than at the earlier probe; nil if the answers don't tell.
  package func isRestarted(since earlier: Probe) -> Bool? {
    if let version, let old = earlier.version, version != old { return true }
    guard let startTime, let old = earlier.startTime else { return nil }
    // A program that replaces itself keeps its start time, but not its counters.
    if let reads = metrics?[.ranges], reads < earlier.metrics?[.ranges] ?? 0 { return true }
    // The start time is counted from the machine's, which moves by a whole second when the clock is adjusted.
    let shift = abs(startTime - old)
    return shift > 0.005 && abs(shift - 1) > 0.005
  }
}
