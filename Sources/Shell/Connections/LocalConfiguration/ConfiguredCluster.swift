import Diagnosis
import Documents
import Keyspace

/// What a configuration says about how to reach a cluster. All paths are paths on the host, outside any container.
struct ConfiguredCluster {
  struct KeyPair {
    let certificateFile: String
    let keyFile: String
  }

  let location: ConfigurationLocation
  /// The files that the settings come from.
  var files: [String]
  /// The endpoints that etcdctl or the API server uses.
  private(set) var clientEndpoints: [String]
  /// The URLs of the member on the host, with the most direct one first.
  private(set) var memberURLs: [String]
  let metricsURLs: [String]
  private(set) var caFile: String?
  let serverCertificateFile: String?
  /// The key pairs of etcdctl and of the API server.
  private(set) var clientKeyPairs: [KeyPair]
  /// The member's own key pairs, which clients may not be allowed to use.
  private(set) var memberKeyPairs: [KeyPair] = []
  /// `NAME` or `NAME:PASSWORD`.
  let user: String?
  let password: String?
  /// True if this configuration may be stale or unused, so that it counts only when the machine has no other.
  private(set) var isFallback: Bool
  private let isAPIServer: Bool  // True for the settings of kube-apiserver, which is a client of etcd.
  var installation: Installation?
  /// The API server's `--etcd-servers-overrides`, which keeps some resources in other clusters.
  private(set) var overrides: String?

  init(_ values: ConfigurationValues, at location: ConfigurationLocation) throws(Document.Flaw) {
    let file = values.file
    self.location = location
    files = file.sources
    isFallback = location.mayBeStale || !file.mentionsEtcd
    isAPIServer = file.flags["etcd-servers"] != nil
    installation = Installation(values, at: location)
    overrides = file.flags["etcd-servers-overrides"]
    user = file[etcdctl: "USER"]
    password = file[etcdctl: "PASSWORD"]

    clientEndpoints = try values.endpoints(file[etcdctl: "ENDPOINTS", "ENDPOINT"] ?? file.flags["etcd-servers"])
    memberURLs = try values.listenURLs(file[etcdFlag: "listen-client-urls"])
    // etch can connect without the advertised and metrics URLs, so an unknown variable in them is not an error.
    memberURLs += (try? values.listenURLs(file[etcdFlag: "advertise-client-urls"])) ?? []
    let allMetricsURLs = (try? values.listenURLs(file[etcdFlag: "listen-metrics-urls"])) ?? []
    metricsURLs = Array(allMetricsURLs.prefix(1))
    if clientEndpoints.isEmpty, memberURLs.isEmpty { clientEndpoints = Connection.defaultEndpoints }

    let trustedCA = file[etcdFlag: "trusted-ca-file"]
    serverCertificateFile = values.tlsPath(file[etcdFlag: "cert-file"])
    caFile = values.tlsPath(file[etcdctl: "CACERT", "CA_FILE"] ?? file.flags["etcd-cafile"] ?? trustedCA)
    // A server that doesn't verify its clients names no CA, so trust the server's own certificate instead.
    if caFile == nil { caFile = serverCertificateFile }
    clientKeyPairs = try values.keyPairs(file[etcdctl: "CERT", "CERT_FILE"], file[etcdctl: "KEY", "KEY_FILE"])
    clientKeyPairs += try values.keyPairs(file.flags["etcd-certfile"], file.flags["etcd-keyfile"])
    // If the server verifies clients, its own key pairs may be accepted. The peer pair qualifies only with the same CA.
    guard trustedCA != nil else { return }
    let prefixes = ["client-", ""] + (file[etcdFlag: "peer-trusted-ca-file"] == trustedCA ? ["peer-"] : [])
    for prefix in prefixes {
      memberKeyPairs += try values.keyPairs(file[etcdFlag: "\(prefix)cert-file"], file[etcdFlag: "\(prefix)key-file"])
    }
  }

  var urls: [String] { clientEndpoints + memberURLs }

  /// Adds this systemd service's configuration to `clusters`, and removes the environment files that it supersedes.
  func addAsService(to clusters: inout [Self]) {
    // The service supersedes an environment file that it reads, that is only a fallback, or that also sets up a member.
    func isSuperseded(_ other: Self) -> Bool {
      guard other.location.isEnvironmentFile else { return false }
      let bothConfigureMember = other.installation != nil && !memberURLs.isEmpty
      return files.contains(other.location.path) || other.isFallback || bothConfigureMember
    }
    let inUse = clusters.filter { !$0.isFallback }
    clusters.removeAll(where: isSuperseded)
    var service = self
    if inUse.isEmpty {
      // A service without client URLs may be unused, because people install etcd's package just to get etcdctl.
      service.isFallback = memberURLs.isEmpty
    } else if let apiServer = inUse.first(where: { $0.isAPIServer && $0.isClient(of: self) }) {
      // The service is in use, since an API server is its client. Unless it supersedes a file, use that client's URLs.
      if !inUse.contains(where: isSuperseded) { service.clientEndpoints = apiServer.clientEndpoints }
      // Prefer any remaining configuration, such as an environment file for etcdctl, which may describe this cluster.
      service.isFallback = clusters.contains { !$0.isFallback && !$0.isAPIServer }
    } else {
      // Other configurations are in use, so the service counts only if it supersedes one of them.
      service.isFallback = !inUse.contains(where: isSuperseded)
    }
    clusters.append(service)
  }

  /// Combines each API server with the member that it uses, because the two describe one cluster.
  static func merging(_ all: [Self]) -> [Self] {
    var clusters = all.filter { !$0.isAPIServer }
    for apiServer in all where apiServer.isAPIServer {
      guard let index = clusters.firstIndex(where: apiServer.isClient) else {
        clusters.append(apiServer)
        continue
      }
      clusters[index].installation?.servesKubernetes = true
      clusters[index].installation?.isControlPlaneStopped = apiServer.location.runningPath != nil
      clusters[index].overrides = apiServer.overrides
      if clusters[index].clientKeyPairs.isEmpty {
        clusters[index].clientKeyPairs = apiServer.clientKeyPairs
        clusters[index].files += apiServer.files
      }
    }
    return clusters
  }

  /// Whether this API server uses `other`. The CA must match too, because most distributions use 127.0.0.1:2379.
  private func isClient(of other: Self) -> Bool {
    caFile == other.caFile && ClusterIdentity(addresses: urls).mayBe(ClusterIdentity(addresses: other.urls))
  }
}
