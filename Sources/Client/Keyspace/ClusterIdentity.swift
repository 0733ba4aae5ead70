import EtcdAPI

/// The ID and the addresses by which a cluster is recognized. Neither is proof alone: clusters with default flags share
/// their ID, and a forwarded port may lead elsewhere tomorrow.
package struct ClusterIdentity: Sendable {
  private var id: UInt64?
  /// The addresses at which it was reached.
  private var reached: Set<Substring>
  private var advertised: Set<Substring> = []

  package init(addresses: [String]) { reached = Set(addresses.map(Self.address)) }

  /// Has only the endpoints if the cluster doesn't answer soon.
  package init(of etcd: any Etcd) async {
    self.init(addresses: etcd.endpoints)
    let list = await CommandTimeout.$current.withValue(.seconds(2)) { try? await etcd.memberList(MemberListRequest()) }
    if let list { add(list) }
  }

  package mutating func add(_ list: MemberListResponse) {
    id = list.header.clusterID == 0 ? nil : list.header.clusterID
    advertised.formUnion(list.members.flatMap(\.clientUrls).map(Self.address))
  }

  package mutating func add(_ other: ClusterIdentity) {
    id = id ?? other.id
    reached.formUnion(other.reached)
    advertised.formUnion(other.advertised)
  }

  package func mayBe(_ other: ClusterIdentity) -> Bool {
    if let id, let otherID = other.id { return id == otherID }
    return !reached.union(advertised).isDisjoint(with: other.reached.union(other.advertised))
  }

  package func isCertainly(_ other: ClusterIdentity) -> Bool {
    let areNeighbours = !reached.isDisjoint(with: other.advertised) && !advertised.isDisjoint(with: other.reached)
    return id != nil && id == other.id && (areNeighbours || !numericAddresses.isDisjoint(with: other.numericAddresses))
  }

  /// The addresses at which the cluster was reached, with `localhost` spelled as an IP address.
  private var numericAddresses: Set<Substring> {
    Set(reached.map { $0.hasPrefix("localhost:") ? $0.replacing("localhost", with: "127.0.0.1") : $0 })
  }

  /// Reduces `http://10.0.0.1:2379/`, `10.0.0.1:2379` and `10.0.0.1` to the same text.
  package static func address(_ endpoint: String) -> Substring {
    let rest = endpoint.firstRange(of: "://").map { endpoint[$0.upperBound...] } ?? endpoint[...]
    var address = rest.prefix { $0 != "/" }
    if endpoint.hasPrefix("unix:") || endpoint.hasPrefix("unixs:") { return address }
    let isBareIPv6 = !address.hasPrefix("[") && address.count(where: { $0 == ":" }) > 1
    if isBareIPv6 { address = "[\(address)]" }
    let hasPort = address.contains(":") && !address.hasSuffix("]")
    return hasPort ? address : "\(address):2379"
  }
}
