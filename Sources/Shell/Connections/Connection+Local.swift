import EtcdAPI
import Diagnosis
import EtcdClient
import Keyspace
import Platform
import ShellFlags
import ShellLanguage
import ShellTerminal

// The part of a connection that `--local` supplies.
extension Connection {
  /// True if the endpoints come from `--local`, or will once the configuration has been read.
  package var usesConfiguredEndpoints: Bool {
    localSource != nil && (endpoints.isEmpty || endpoints == localConfiguration?.endpoints)
  }

  /// The configured metrics URLs. Empty if the endpoints belong to another cluster, which may reuse the member IDs.
  package var metricsURLs: [String] {
    guard let localConfiguration,
      ClusterIdentity(addresses: endpoints).mayBe(ClusterIdentity(addresses: localConfiguration.urls))
    else { return [] }
    return localConfiguration.metricsURLs
  }

  /// True if a file is in one of the places that `--local` searches. No file is opened.
  package var mayFindLocalConfiguration: Bool {
    (ConfigurationLocation.all(under: localRoot) + ConfigurationLocation.units(under: localRoot)).contains {
      LocalFileReader.mayExist($0.path)
    }
  }

  /// Rejects `--local FILE`, in which the file would be read as a command or an endpoint.
  package static func rejectFileAfterBareLocal(_ word: Word?, after flags: FlagValues) throws(ShellError) {
    guard flags.given(GlobalFlags.local) == GlobalFlags.local.flag.valueIfOmitted, let word else { return }
    let isPath = word.text.contains("/") && !word.text.contains(":")
    guard isPath || [".yaml", ".yml", ".env", ".conf"].contains(where: word.text.hasSuffix) else { return }
    throw .badArguments(
      "--local and the file name must be joined by an equals sign", remedy: "use `--local=\(word.shown)`", at: word)
  }

  /// Applies `--local`. Discards any endpoints and certificates from variables, a context or the previous cluster.
  mutating func setLocalSource(_ value: String) throws(ShellError) {
    if value.isEmpty {
      throw .badArguments(
        "--local= must be followed by a file name", remedy: "specify a file, or use --local without the equals sign")
    }
    if !endpoints.isEmpty || !discovery.domain.isEmpty { dropCredentials() }
    localSource = value == GlobalFlags.local.flag.valueIfOmitted ? .knownLocations : .file(value)
    localConfiguration = nil
    context = nil
    endpoints = []
    discovery = ServiceDiscovery()
    caFile = nil
    certificateFile = nil
    keyFile = nil
    serverName = nil
    impliedFlags.removeAll { $0.first != "--\(GlobalFlags.ssh.flag.name)" }  // Only the SSH host still applies.
  }

  /// Reads the configuration for `--local`, fills in the settings that no flag specifies, and prints the files used.
  mutating func readLocalConfiguration(reportingTo console: Console) async throws {
    guard let source = expandedLocalSource, localConfiguration == nil else { return }
    var search = ConfigurationSearch(reader: LocalFileReader(), root: localRoot)
    if let tunnel { search.reader = SSHFileReader(tunnel) { console.writeErrorLine($0) } }
    let cluster = try await search.cluster(in: source)
    let distribution = cluster.location.distribution.map { " (\($0))" } ?? ""
    for file in cluster.files {
      console.writeErrorLine("using \(search.reader.name(of: file).escapingControls)\(distribution)")
    }
    let configuration = try await LocalConfiguration(cluster, for: self, reader: search.reader)
    localConfiguration = configuration
    if let overrides = cluster.overrides {
      console.writeErrorLine("note: Kubernetes keeps some resources in another cluster: \(overrides)")
    }
    if let expired = configuration.expiredCertificate, let substitute = configuration.certificate {
      console.writeErrorLine("note: \(expired.name) has expired; using \(substitute.path) instead")
    }
    if endpoints.isEmpty { endpoints = configuration.endpoints }
    fillInCredentials(from: cluster)
  }

  /// Uses the configured user and password where this connection has none.
  private mutating func fillInCredentials(from cluster: ConfiguredCluster) {
    var account = Connection()  // Used only to split NAME:PASSWORD and hold the result.
    account.password = cluster.password
    if let user = cluster.user { account.setUser(user, password: cluster.password) }
    let previousCredentials = (user, password)
    if !hasCredentials { user = account.user }
    takePassword(from: account)
    if previousCredentials != (user, password) { credentialSource = .configuration }
  }

  /// `localSource` with a leading tilde expanded, which shells don't do after `--local=`. For an SSH host, the tilde
  /// becomes `.`, because remote commands start in the home directory.
  private var expandedLocalSource: LocalConfiguration.Source? {
    guard case .file(let path) = localSource, path.hasPrefix("~/") else { return localSource }
    let localPath = String(decoding: HomePath.expanded(Array(path.utf8)), as: UTF8.self)
    return .file(sshDestination == nil ? localPath : "." + path.dropFirst())
  }

  /// A connection for offline commands, with only the settings that locate this machine's etcd configuration.
  package var forOfflineCommand: Connection {
    var connection = Connection()
    connection.localRoot = localRoot
    if sshDestination == nil { connection.localSource = localSource }
    return connection
  }

  /// How etcd is installed on the machine that etch runs on, even without `--local`; nil if that can't be read.
  package func installationOnThisMachine() async -> Installation? { await clusterOnThisMachine()?.installation }

  private func clusterOnThisMachine() async -> ConfiguredCluster? {
    var search = ConfigurationSearch(reader: LocalFileReader(), root: localRoot)
    let source = sshDestination == nil ? expandedLocalSource : nil
    return try? await search.cluster(in: source ?? .knownLocations)
  }

  /// Probes `members` and the members in this machine's configuration, with a short timeout and without a password.
  package func probeConfiguredMembers(including members: [Member], reportingTo console: Console) async
    -> [ServerSummary]
  {
    var connection = Connection()
    guard let cluster = await clusterOnThisMachine(),
      let configuration = try? await LocalConfiguration(cluster, for: connection, reader: LocalFileReader())
    else { return [] }
    connection.localConfiguration = configuration
    connection.endpoints = configuration.endpoints.prefix(1) + configuration.otherMemberURLs(including: members)
    guard let etcd = try? connection.makeClient(console) else { return [] }
    let servers = await askAll(connection.endpoints) { await etcd.summary(ofServerAt: $0, dialTimeout: .seconds(1)) }
    await etcd.close()
    return servers.compactMap(\.self)
  }

  /// True if `--local` supplied a single endpoint, and the host's database doesn't show that it is the only member.
  package var knowsOnlyOneMember: Bool {
    usesConfiguredEndpoints && endpoints.count == 1 && localConfiguration?.storedMembers.count != 1
  }

  /// Describes the machine whose configuration `--local` has read; nil if the endpoints may lead to another cluster.
  ///
  /// - Parameter storedMembers: lists the members in a database file.
  package func localHost(storedMembers: @escaping @Sendable (String) -> [Member]) -> LocalHost? {
    guard let configuration = localConfiguration,
      usesConfiguredEndpoints || endpoints == configuration.fallbackEndpoints
    else { return nil }
    var host = LocalHost(configuration.installation, clientURLs: configuration.urls)
    host.isBypassed = !usesConfiguredEndpoints
    host.storesOneMember = configuration.storedMembers.count == 1
    host.failedGuesses = configuration.failedGuesses
    let directory = tunnel == nil ? configuration.installation?.dataDirectory : nil
    // The members in the databases that etch has moved aside inside the data directory.
    let formerMembers: @Sendable () -> [Member] = {
      let files = directory.map { SystemCalls.paths(matching: "\($0)/\(Installation.oldDataPrefix)*/member/snap/db") }
      return (files ?? []).flatMap(storedMembers)
    }
    host.otherMembers = { configuration.otherMembers(including: formerMembers()) }
    host.otherMemberURLs = { configuration.otherMemberURLs(including: formerMembers()) }
    if let tunnel {
      let sudo = configuration.usesSudo ? ["sudo", "-n"] : []
      host.runOverSSH = { words in
        guard let result = try? await tunnel.run(sudo + words) else { return "" }
        return String(decoding: result.output, as: UTF8.self) + result.errors
      }
    }
    host.clientCertificateFile = configuration.certificate?.name
    if let file = configuration.expiredCertificate, let certificate = file.certificate {
      host.expiredCertificate = (file.name, certificate)
    }
    return host
  }

  /// Adds the configured certificates that no flag has replaced.
  func addConfiguredFiles(to tls: inout RemoteEtcd.TLS) {
    guard let local = localConfiguration else { return }
    if tls.caFile == nil { tls.caFile = local.ca?.name }
    if tls.certificateFile == nil, tls.keyFile == nil {
      tls.certificateFile = local.certificate?.name
      tls.keyFile = local.key?.name
    }
    // Pass the contents of remote files only. The client reads local files itself, so that it notices renewals.
    guard tunnel != nil else { return }
    for case let file? in [local.ca, local.certificate, local.key] { tls.filesInMemory[file.name] = file.contents }
  }

  /// This machine's name, without its domain.
  static var localHostName: String {
    var name = [CChar](repeating: 0, count: 256)
    gethostname(&name, name.count - 1)
    let bytes = name.map { UInt8(truncatingIfNeeded: $0) }.prefix { $0 != 0 && $0 != UInt8(ascii: ".") }
    return String(decoding: bytes, as: UTF8.self)
  }
}
