import EtcdAPI

/// The ID and the addresses by which a cluster is recognized. Neither is proof alone: clusters started with default
/// flags all have the same ID, and a forwarded port may be reused for another cluster.
package struct ClusterIdentity: Sendable {
  private var id: UInt64?
  /// The addresses at which the cluster was reached.
  private var reached: Set<Substring>
  private var advertised: Set<Substring> = []
  /// The SSH host through which the cluster was reached; nil for a direct connection.
  private let sshHost: String?
  /// Identifies the etcd configuration on the SSH host from which the addresses are read.
  private var configuration: String?
  /// True if all peer URLs are loopback addresses. Another machine may then derive the same cluster ID from them.
  private var isOnOneMachine = false
  /// The configuration's CA certificates, which tell apart clusters that were set up with the same addresses.
  private var authorities: Set<[UInt8]>
  /// The names and hosts of the members.
  private var machines: Set<Substring> = []

  package init(
    addresses: [String], sshHost: String? = nil, configuration: String? = nil, authorities: Set<[UInt8]> = []
  ) {
    self.authorities = authorities
    reached = Set(addresses.map(Self.address))
    self.sshHost = sshHost
    self.configuration = configuration
  }

  /// Asks the cluster for its members. If it doesn't answer soon, the identity consists of the endpoints only.
  package init(of etcd: any Etcd, sshHost: String? = nil) async {
    self.init(addresses: etcd.endpoints, sshHost: sshHost)
    let list = await CommandTimeout.$current.withValue(.seconds(2)) { try? await etcd.memberList(MemberListRequest()) }
    if let list { add(list) }
  }

  package mutating func add(_ list: MemberListResponse) {
    id = list.header.clusterID == 0 ? nil : list.header.clusterID
    advertised.formUnion(list.members.flatMap(\.clientUrls).map(Self.address))
    isOnOneMachine = list.members.flatMap(\.peerUrls).allSatisfy(Self.isLocal)
    let urls = list.members.flatMap { $0.clientUrls + $0.peerUrls }.filter { !Self.isLocal($0) }
    machines.formUnion((urls + list.members.map(\.name)).map(Self.machine))
  }

  package mutating func add(_ other: ClusterIdentity) {
    id = id ?? other.id
    configuration = configuration ?? other.configuration
    isOnOneMachine = isOnOneMachine || other.isOnOneMachine
    reached.formUnion(other.reached)
    advertised.formUnion(other.advertised)
    authorities.formUnion(other.authorities)
    machines.formUnion(other.machines)
  }

  /// True if both may be the same cluster. It compares their CAs (only across different SSH hosts), then their IDs, and
  /// then their hosts and addresses.
  package func mayBe(_ other: ClusterIdentity) -> Bool {
    let areAuthoritiesKnown = !authorities.isEmpty && !other.authorities.isEmpty
    if sshHost != other.sshHost, areAuthoritiesKnown, authorities.isDisjoint(with: other.authorities) { return false }
    if let id, let otherID = other.id {
      if id != otherID { return false }
      let mayShareIDByChance = isOnOneMachine && sshHost != other.sshHost
      if !mayShareIDByChance { return true }
    }
    if hasMember(onHostOf: other) || other.hasMember(onHostOf: self) { return true }
    let shared = reached.union(advertised).intersection(other.reached.union(other.advertised))
    // Across SSH hosts, ignore local addresses, which refer to different machines. A socket's address may be empty.
    guard sshHost == other.sshHost else { return shared.contains { !$0.isEmpty && !Self.isLocal(String($0)) } }
    return !shared.isEmpty || (configuration != nil && configuration == other.configuration)
  }

  /// True if `other` has never answered, and runs on an SSH host that also runs a member of this cluster.
  private func hasMember(onHostOf other: ClusterIdentity) -> Bool {
    guard other.id == nil, let host = other.sshHostRunningMember, sshHost != host, machines.contains(Self.machine(host))
    else { return false }
    guard let ownHost = sshHostRunningMember else { return true }
    // A matching name is evidence only if this cluster's own SSH host also appears in its member list.
    return machines.contains(Self.machine(ownHost))
  }

  /// The SSH host, unless it is only a jump host: it has no etcd configuration, and some address is not local to it.
  private var sshHostRunningMember: String? {
    let runsMember = configuration != nil || reached.allSatisfy { Self.isLocal(String($0)) }
    return runsMember ? sshHost : nil
  }

  /// Reduces a URL or a host name to an IP address, or to a name without its domain.
  private static func machine(_ endpoint: String) -> Substring {
    let address = address(endpoint)
    let host = address[..<(address.lastIndex(of: ":") ?? address.endIndex)]
    let isNumeric = host.hasPrefix("[") || host.allSatisfy { $0.isNumber || $0 == "." }
    return isNumeric ? host : host.prefix { $0 != "." }
  }

  /// True if both have the same SSH host and ID, and were reached at a common address or at each other's client URLs.
  package func isCertainly(_ other: ClusterIdentity) -> Bool {
    // Require the same SSH host, because separate networks often use the same private addresses.
    guard sshHost == other.sshHost else { return false }
    let listEachOther = !reached.isDisjoint(with: other.advertised) && !advertised.isDisjoint(with: other.reached)
    return id != nil && id == other.id && (listEachOther || !numericAddresses.isDisjoint(with: other.numericAddresses))
  }

  /// The addresses at which the cluster was reached, with `localhost` spelled as an IP address.
  private var numericAddresses: Set<Substring> {
    Set(reached.map { $0.hasPrefix("localhost:") ? $0.replacing("localhost", with: "127.0.0.1") : $0 })
  }

  /// True for a Unix socket, a loopback address or a wildcard address.
  package static func isLocal(_ endpoint: String) -> Bool {
    if endpoint.hasPrefix("unix:") || endpoint.hasPrefix("unixs:") { return true }
    return ["127.", "localhost:", "0.0.0.0:", "[::"].contains(where: address(endpoint).hasPrefix)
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
