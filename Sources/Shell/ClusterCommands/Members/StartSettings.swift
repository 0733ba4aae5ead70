import GoText

/// The environment variables with which a new member joins its cluster.
struct StartSettings {
  private var variables: [(name: String, value: String)] = []

  /// - Parameters:
  ///   - peerURLs: nil omits them, as `member add` of the v2 API did.
  ///   - cluster: the peer URLs of all members, including the new one.
  init(name: String, peerURLs: [String]?, cluster: [(name: String, urls: [String])]) {
    let pairs = cluster.flatMap { member in member.urls.map { "\(member.name)=\($0)" } }
    variables.append(("ETCD_NAME", name))
    variables.append(("ETCD_INITIAL_CLUSTER", pairs.joined(separator: ",")))
    if let peerURLs { variables.append(("ETCD_INITIAL_ADVERTISE_PEER_URLS", peerURLs.joined(separator: ","))) }
    variables.append(("ETCD_INITIAL_CLUSTER_STATE", "existing"))
  }

  /// As etcdctl prints them.
  var lines: [String] { variables.map { "\($0)=\(GoValue.quoted($1))" } }
  /// Without quotes, as `env` takes them.
  var assignments: [String] { variables.map { "\($0)=\($1)" } }
}
