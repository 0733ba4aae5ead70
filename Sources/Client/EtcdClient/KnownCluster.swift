import EtcdAPI

/// The members of a cluster as it last listed them, and which of their addresses are trusted to receive credentials and
/// to serve as failover endpoints.
///
/// IDs alone are no proof, because clusters that were started with the same flags share them. Behind a port forward,
/// `localhost` or a private address may lead to such a cluster. An address is therefore trusted in only two cases:
///
/// - A member advertises the endpoint at which the user reached it, so advertised addresses work from this machine.
/// - The server at the address had the same term, revision and Raft index as a trusted server at the same time.
package struct KnownCluster: Sendable {
  package let id: UInt64
  package private(set) var members: [Member] = []
  /// The member that returned the member list.
  private(set) var reportingMember: Member?
  private var trustsAll = false  // True in the first case above, which covers every address.
  private var proven: Set<String> = []  // The addresses that are trusted because of the second case.
  private var memberIDsByEndpoint: [Endpoint: UInt64] = [:]

  /// - Parameter earlier: what is known so far; ignored if it is about another cluster.
  init(id: UInt64, continuing earlier: KnownCluster?) {
    if let earlier, earlier.id == id {
      self = earlier
    } else {
      self.init(id: id)
    }
  }

  init(id: UInt64) { self.id = id }

  /// Records a member list.
  ///
  /// - Parameters:
  ///   - member: the ID of the member that returned the list.
  ///   - trusted: the endpoint at which that member was reached; nil if the endpoint is not trusted.
  mutating func learn(_ members: [Member], from member: UInt64, at trusted: Endpoint?) {
    self.members = members.filter { !$0.isProxy }
    reportingMember = self.members.first { $0.id == member }
    guard let trusted else { return }
    memberIDsByEndpoint[trusted] = member
    guard let reportingMember else { return }
    let isAdvertised = reportingMember.clientUrls.contains { (try? Endpoint($0))?.address == trusted.address }
    if isAdvertised { trustsAll = true }
  }

  /// The member that last responded at a trusted endpoint, which need not be an address that it advertises.
  package func memberID(lastSeenAt endpoint: String) -> UInt64? {
    (try? Endpoint(endpoint)).flatMap { memberIDsByEndpoint[$0] }
  }

  mutating func trust(_ url: String) { proven.insert(url) }

  package func trusts(_ url: String) -> Bool { trustsAll || proven.contains(url) }

  /// True if no other cluster has this member ID. That holds for a learner, whose ID depends on when it was added.
  func hasUniqueID(_ memberID: UInt64) -> Bool { members.contains { $0.id == memberID && $0.isLearner } }

  /// The candidates for failover, which are the voters' client URLs; empty for a cluster of one member.
  var candidates: [String] { members.count > 1 ? members.filter { !$0.isLearner }.flatMap(\.clientUrls) : [] }

  func isMember(_ header: ResponseHeader) -> Bool {
    header.clusterID == id && members.contains { $0.id == header.memberID }
  }

  /// True if a server with this header and member list belongs to this cluster. It must list another known member,
  /// because an initial member that is restarted without its data has the same IDs, but lists only itself.
  package func recognizes(_ list: [Member], from header: ResponseHeader) -> Bool {
    let others = members.filter { $0.id != header.memberID }
    guard header.clusterID == id, !list.isEmpty else { return false }
    return others.isEmpty || others.contains { other in list.contains { $0.id == other.id } }
  }
}
