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
  /// How many more may fail; nil without a quorum, or if it is unknown.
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
    guard let all = voters, let others = voters(without: member.id) else { return "no member has listed the others" }
    return others.working >= all.quorum
      ? nil : "without \(member.title), only \(others.working) of \(all.count) members are known to work"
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
