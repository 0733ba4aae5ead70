import Diagnosis
import EtcdAPI

/// Completes members, and the nodes of an embedded cluster (the lab), each with its role and health.
extension Completer {
  /// - Parameter withAllIDs: false lists each member once, by its name if it has one.
  func members(withAllIDs: Bool) async -> Matches {
    await search("members \(withAllIDs)") { [self] query in
      var names: [Matches.Word] = []
      var ids: [Matches.Word] = []
      for member in try await session.etcd.memberList(.init()).members {
        let state = state(of: member)
        let id = memberText(member.id)
        guard let name = session.name(of: member) else {
          ids.append(.init(id, state, rule: .prefixOnly))
          continue
        }
        names.append(.init(name, state))
        if withAllIDs { ids.append(.init(id, "\(name), \(state)", rule: .prefixOnly)) }
      }
      names.sort { $0.bytes.lexicographicallyPrecedes($1.bytes) }
      query.update { $0.words = names + ids }
    }
  }

  func nodes() -> [Matches.Word] {
    let nodes = session.node.lab?.members ?? []
    return nodes.filter { !$0.name.isEmpty }.map { .init($0.name, Self.state(of: $0)) }
  }

  /// Completes `node-1,node-2|no` with the nodes that are not in the list yet.
  func nodeGroups(_ typed: [UInt8]) -> Matches {
    let isSeparator: (UInt8) -> Bool = ",|".utf8.contains
    let listSoFar = typed.lastIndex(where: isSeparator).map { Array(typed[...$0]) } ?? []
    let listedNames = listSoFar.split(whereSeparator: isSeparator)
    let unlisted = nodes().filter { !listedNames.contains($0.bytes[...]) }
    return Matches(
      words: NameMatcher.best(of: unlisted, for: typed[listSoFar.count...], name: \.bytes).map { node in
        .init(listSoFar + node.bytes, node.description, isWhole: false, rule: .alreadyMatched)
      })
  }

  /// Describes a member's role and health from the last poll. Asking a member that is down would delay the menu.
  private func state(of member: Member) -> String {
    if let node = session.node.lab?.members.first(where: { $0.id == member.id }) { return Self.state(of: node) }
    var role = member.isLearner ? "learner" : "voter"
    if member.name.isEmpty { return "\(role), not started" }
    guard let cluster = observation, cluster.members.contains(member) else { return role }
    if !member.isLearner, let isLeading = cluster.probe(of: member).flatMap(cluster.isLeading) {
      role = isLeading ? "leader" : "follower"
    }
    return "\(role), \(cluster.condition(of: member).rawValue)"
  }

  private static func state(of node: LabMember) -> String {
    guard node.condition == .up, let role = node.raftStatus?.role else { return node.condition.rawValue }
    return "\(role.rawValue), \(node.condition.rawValue)"
  }
}
