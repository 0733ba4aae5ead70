import EtcdAPI

/// The voting members, counted.
package struct Voters: Sendable, Equatable {
  package var count: Int
  /// Those that run, as far as is known.
  package var up: Int
  /// Those that take part in writes.
  var working: Int
  /// Those of which nothing is known.
  var unknown: Int

  /// How many must be up for writes.
  package var quorum: Int { count / 2 + 1 }
  /// True if too few run, whatever the unknown ones do.
  package var areTooFew: Bool { up + unknown < quorum }
  /// How many more may fail if all links work; nil without a quorum, or if it is unknown.
  package var spare: Int? { unknown == 0 && working >= quorum ? working - quorum : nil }
  /// `1 of 3 members answers, and 2 are needed`
  package var shortage: String {
    "\(up) of \(count) members \(up == 1 ? "answers" : "answer"), and \(quorum) are needed"
  }
}

extension Observation {
  /// Nil if no endpoint returned the member list.
  package var voters: Voters? { voters(without: nil) }

  func voters(without id: UInt64?) -> Voters? {
    let conditions = members.filter { !$0.isLearner && $0.id != id }.map(condition(of:))
    if conditions.isEmpty { return nil }
    return Voters(
      count: conditions.count, up: conditions.count { $0.isAnswering || $0 == .unreachable },
      working: serving.isEmpty ? 0 : conditions.count { $0 == .serving || $0 == .unreachable },
      unknown: conditions.count { $0 == .unknown || $0 == .refusing })
  }

  /// The reason why writes might not go on while this member is stopped or busy; nil if they are known to.
  package func objection(toStopping member: Member) -> String? {
    if member.isLearner { return nil }
    guard let quorum = voters?.quorum else { return "no member has listed the others" }
    let others = workingVoters.map(\.id).filter { $0 != member.id }
    if others.count < quorum {
      let count = members.count { !$0.isLearner }
      return
        "without \(member.title), only \(others.count) of \(count) members \(others.count == 1 ? "is" : "are") known to work"
    }
    if !canElect(others, quorum: quorum, broken: brokenLinks) {
      return
        "without \(member.title), no leader could be elected, since \(Rules.list(others.map(name(of:)))) are not all connected"
    }
    return lastingFaults.first { $0.member != member.title }?.text
  }

  /// The reason why a link might not come back after a restart; nil if none is known.
  package var objectionToBreakingLinks: String? { lastingFaults.first?.text }

  /// The number of voters that may fail, whichever they are; nil without a quorum, or if nothing is known of one.
  ///
  /// - Parameter trustingUnseenLinks: counts the links of which nothing is known as working.
  func spare(trustingUnseenLinks: Bool) -> Int? {
    guard let voters, voters.spare != nil else { return nil }
    if !lastingFaults.isEmpty { return 0 }
    let restarted = reached.filter { study?.hasRestarted($0) == true }.map(\.id)
    let ids = workingVoters.map(\.id).filter { !restarted.contains($0) }
    let broken = brokenLinks.union(trustingUnseenLinks ? [] : unseenLinks)
    if broken.isEmpty { return max(0, ids.count - voters.quorum) }
    return stride(from: 1, through: ids.count - voters.quorum, by: 1).prefix { lost in
      ids.choices(of: ids.count - lost).allSatisfy { canElect($0, quorum: voters.quorum, broken: broken) }
    }.count
  }

  /// A member that reaches a quorum may lack entries that its voters have, so only a quorum in which all reach each other is
  /// sure to find a leader.
  private func canElect(_ ids: [UInt64], quorum: Int, broken: Set<Link>) -> Bool {
    ids.choices(of: quorum).contains { group in !broken.contains { $0.isSubset(of: group) } }
  }

  /// The findings about voters whose links work only as long as they stay open.
  private var lastingFaults: [Finding] {
    var peers = self
    peers.ports.removeAll { $0.use != .peer }
    peers.certificates.removeAll { $0.use != .peer }
    return [Rules.certificates, Rules.unfitCertificates, Rules.peerPorts].flatMap { $0(peers) }.filter { finding in
      finding.severity >= .degraded && workingVoters.contains { $0.title == finding.member }
    }
  }

  /// True if the other voters are known to be enough.
  func canSpare(_ member: Member) -> Bool { voters(without: member.id).map { $0.working >= $0.quorum } ?? false }

  /// Describes the loss of a member: `node-c is up and healthy; 2 of 2 members must then be up for writes`. Nil if the
  /// cluster has no such member.
  package func loss(ofMember id: UInt64) -> String? {
    guard let member = members.first(where: { $0.id == id }) else { return nil }
    let state = state(of: member)
    if member.isLearner { return "\(member.title) \(state), and is a learner" }
    guard let others = voters(without: id) else { return "\(member.title) \(state); it is the only voting member" }
    let shortage =
      others.working >= others.quorum
      ? "" : ", and only \(others.working) \(others.unknown > 0 ? "could be checked" : "would be")"
    return "\(member.title) \(state); \(others.quorum) of \(others.count) members must then be up for writes\(shortage)"
  }

  /// The rest of a sentence that begins with the member's name.
  package func state(of member: Member) -> String {
    switch condition(of: member) {
    case .down, .unknown: "does not answer"
    case .unstarted: "has not been started"
    case .foreign: "does not answer: another cluster has its address"
    case .unreachable: "is up, but not reachable from here"
    case .leaderless: "is up, but knows no leader"
    case .stalled: "is up, but can't serve reads"
    case .refusing: "is up"
    case .serving where alarms?.isEmpty == false: "is up, with an alarm"
    case .serving where leader?.id == member.id: "is up and healthy, and is the leader"
    case .serving: "is up and healthy"
    }
  }
}

extension Array {
  /// All ways to choose this many elements.
  fileprivate func choices(of count: Int) -> [[Element]] {
    if count <= 0 { return [[]] }
    guard self.count >= count, let first else { return [] }
    let rest = Array(dropFirst())
    return rest.choices(of: count - 1).map { [first] + $0 } + rest.choices(of: count)
  }
}
