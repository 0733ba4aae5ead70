import Diagnosis
import EtcdAPI
import ShellOutput

extension Observation {
  /// The table for `member list` on a terminal. etcd's list only says whether a member has ever started, so the status
  /// column comes from this observation.
  func table(of members: [Member]) -> Records {
    let rows = members.map { member -> [Records.Field] in
      [
        .text(memberText(member.id)), .text(knownName(of: member) ?? ""), status(of: member),
        .text(member.peerUrls.joined(separator: ",")), .text(member.clientUrls.joined(separator: ",")),
      ]
    }
    let layout = TableLayout(
      ["name": .memberName, "status": .essential, "peer addrs": .address(.low), "client addrs": .address(.normal)],
      sortedBy: "name")
    return Records(["id", "name", "status", "peer addrs", "client addrs"], rows: rows).laidOut(layout)
  }

  private func status(of member: Member) -> Records.Field {
    var condition = condition(of: member)
    // Show `unknown` as `unreachable`, because `member list` probes too briefly to distinguish them.
    if condition == .unknown { condition = .unreachable }
    if member.name.isEmpty, !condition.isResponding {
      return .problem(member.isLearner ? "unstarted learner" : "unstarted")
    }
    if let trouble = condition.trouble { return condition.field(member.isLearner ? "\(trouble) (learner)" : trouble) }
    if member.isLearner { return .text("learner") }
    guard let isLeader = probe(of: member).flatMap(isLeading) else { return .text("up") }
    return .text(isLeader ? "leader" : "follower")
  }
}
