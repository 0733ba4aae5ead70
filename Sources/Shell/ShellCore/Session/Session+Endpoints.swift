import EtcdAPI
import Keyspace
import ShellLanguage

extension Session {
  /// True if all the endpoints belong to the cluster in use. They are never contacted to find that out.
  ///
  /// - Parameter exactly: true to accept only the session's own endpoints, and not those of other members.
  package func isConnected(to endpoints: [String], exactly: Bool = false) async -> Bool {
    let wanted = Self.addresses(endpoints)
    let current = Self.addresses(node.isEmbedded ? node.urls : etcd.endpoints)
    if exactly { return wanted == current }
    if wanted.isSubset(of: current) { return true }
    guard let list = try? await etcd.memberList(MemberListRequest()) else { return false }
    var advertised = Self.addresses(list.members.flatMap(\.clientUrls))
    // Trust the advertised addresses only if the session uses one. Behind a proxy, they may lead to other servers.
    guard !advertised.isDisjoint(with: current) else { return false }
    // Ignore a remote cluster's loopback addresses, which would lead to another server on this machine.
    let isRemote = current.contains { !ClusterIdentity.isLocal($0) }
    if isRemote { advertised = advertised.filter { !ClusterIdentity.isLocal($0) } }
    return wanted.isSubset(of: current.union(advertised))
  }

  /// Warns if the endpoints belong to different clusters. Because it waits for endpoints that are down, call it only
  /// with `--warnings-as-errors`.
  func warnOfMixedEndpoints() async throws(ShellError) {
    let endpoints = etcd.endpoints
    guard !node.isEmbedded, endpoints.count > 1, endpoints != script[\.checkedEndpoints] else { return }
    let ids = await CommandTimeout.$current.withValue(.seconds(2)) {
      await askAll(endpoints) { [etcd] in try? await etcd.status(StatusRequest(), at: $0).header.clusterID }
    }
    if Set(ids.compactMap(\.self)).count > 1 {
      try warn(
        Warning("the endpoints belong to different clusters", remedy: "use `status` to find the wrong endpoint"))
    }
    script[\.checkedEndpoints] = endpoints
  }

  package static func addresses(_ endpoints: [String]) -> Set<String> {
    Set(
      endpoints.map { endpoint in
        if endpoint.hasPrefix("unix") { return endpoint }
        return String(ClusterIdentity.address(endpoint)).replacing(/^localhost:/, with: "127.0.0.1:")
      })
  }
}
