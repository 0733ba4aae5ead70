import ShellCore
import EtcdAPI

extension ClusterReport {
  /// Describes the loss of a member: `node-c is up and healthy; 2 of 2 members must then be up for writes`. Nil if the
  /// cluster has no such member.
  func loss(ofMember id: UInt64) -> String? {
    guard let entry = entries.first(where: { $0.member?.id == id }), let member = entry.member else { return nil }
    let condition =
      switch entry.status {
      case nil: "does not answer"
      case let status? where status.leader == 0: "is up, but knows no leader"
      case let status? where !status.errors.isEmpty: "is up, with an alarm"
      case let status? where status.leader == id: "is up and healthy, and is the leader"
      default: "is up and healthy"
      }
    if member.isLearner { return "\(entry.name) \(condition), and is a learner" }
    let others = members.filter { !$0.isLearner && $0.id != id }
    if others.isEmpty { return "\(entry.name) \(condition); it is the only voting member" }
    let quorum = others.count / 2 + 1
    // A member that is cut off from the others still answers clients, but its vote arrives nowhere.
    let up = others.count { other in entries.contains { $0.member?.id == other.id && $0.knowsLeader } }
    let shortage = up < quorum ? ", and only \(up) would be" : ""
    return "\(entry.name) \(condition); \(quorum) of \(others.count) members must then be up for writes\(shortage)"
  }
}
