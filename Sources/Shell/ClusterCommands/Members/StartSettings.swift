import GoText

/// The variables of the environment with which a new member joins its cluster.
struct StartSettings {
  private let variables: [(name: String, value: String)]

  /// - Parameters:
  ///   - peerURLs: nil leaves them out, as `member add` of the v2 API did.
  ///   - cluster: the peer URLs of all members, with the new one.
  init(name: String, peerURLs: [String]?, cluster: [(name: String, urls: [String])]) {
    let pairs = cluster.flatMap { member in member.urls.map { "\(member.name)=\($0)" } }
    let advertised = peerURLs.map { [("ETCD_INITIAL_ADVERTISE_PEER_URLS", $0.joined(separator: ","))] } ?? []
    variables =
      [("ETCD_NAME", name), ("ETCD_INITIAL_CLUSTER", pairs.joined(separator: ","))] + advertised
      + [("ETCD_INITIAL_CLUSTER_STATE", "existing")]
  }

  /// As etcdctl prints them.
  var lines: [String] { variables.map { "\($0)=\(GoValue.quoted($1))" } }
  /// Without quotes, as `env` takes them.
  var assignments: [String] { variables.map { "\($0)=\($1)" } }
}
