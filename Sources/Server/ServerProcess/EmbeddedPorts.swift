import EtcdAPI
import EtcdServer
import Logging
import Synchronization

/// The client ports of the shell's embedded nodes, as set by `--listen` and `--config-file`.
///
/// Port 0 is replaced by a reserved port before a node starts. The node can then advertise its real address, and keeps
/// that address after a restart.
public final class EmbeddedPorts: Sendable {
  private struct State {
    var urls: [Int: [String]] = [:]  // By the node's number.
    var reservations: [String: PortReservation] = [:]  // By URL.
  }

  /// Observes the calls on all ports; nil if the nodes don't listen.
  public let monitor: CallMonitor?
  /// The settings that all nodes share.
  public let nodeConfiguration: NodeConfiguration
  /// Set if a port that nobody has asked for serves every user of the machine, because the system can't tell them apart.
  public let privacyFailure: EtcdError?
  private let requestedURLs: [String]
  private let settings: EmbeddedSettings
  private let tls: EmbeddedTLS?
  private let portGuard: PrivatePortGuard?
  private let isSeeding: Atomic<Bool>
  private let state = Mutex(State())

  /// - Parameter hasPrivateData: true for a data directory or a backup. It is refused in case of a ``privacyFailure``.
  public init(_ options: EmbeddedOptions, isCluster: Bool = false, hasPrivateData: Bool = false) throws(EtcdError) {
    let fileSettings = try options.configFile.map { path throws(EtcdError) in
      try EmbeddedSettings(file: path, isCluster: isCluster)
    }
    self.settings = fileSettings ?? EmbeddedSettings()
    var node = self.settings.server.sharedNodeConfiguration(self.settings.logger)
    // A read-only shell deletes neither old files nor leased keys, unless it listens: other clients' writes could then
    // fill the disk, and their leases must expire.
    let changesNothing = options.isReadOnly && !options.listens
    node.retention.keepsEverything = changesNothing
    node.expiresLeases = !changesNothing
    nodeConfiguration = node
    var addresses = options.addresses.isEmpty ? self.settings.listenURLs : options.addresses
    let isPortUnasked = addresses.isEmpty && options.needsPort
    if isPortUnasked { addresses = ["0"] }
    portGuard = isPortUnasked ? PrivatePortGuard(report: options.reportRefusal) : nil
    privacyFailure = isPortUnasked && portGuard == nil ? PrivatePortGuard.unsupported : nil
    if hasPrivateData, let privacyFailure { throw privacyFailure }
    let hosts = addresses.compactMap { try? EtcdURL(Self.url(from: $0, tls: nil)).host }.filter { !$0.isEmpty }
    let tls = self.settings.usesTLS ? try EmbeddedTLS(self.settings, hosts: hosts) : nil
    self.tls = tls
    requestedURLs = addresses.map { Self.url(from: $0, tls: tls) }
    monitor = addresses.isEmpty ? nil : CallMonitor()
    isSeeding = Atomic(options.awaitsSeed)
    // Refuse TLS settings that no port would use.
    let hasHTTPSURL = requestedURLs.contains { $0.hasPrefix("https:") }
    if tls != nil, !hasHTTPSURL, let url = try? EtcdURL(requestedURLs.first ?? ""), !url.scheme.isTLS {
      removeTemporaryFiles()
      throw .refusal(
        "the TLS settings cannot apply to \(url.text)", remedy: "use an https URL, or remove the TLS settings")
    }
  }

  /// The files that a client needs, by the name of etcdctl's flag.
  public var clientFiles: [String: String] { tls?.clientFiles ?? [:] }
  public var warnings: [String] { settings.warnings + (tls?.warnings ?? []) }
  public var note: String? { settings.note }  // Tells the user which settings of the config file were skipped.
  /// Whether the config file has settings that only `etch serve` can apply, such as a data directory or peers.
  public var hasFileOfRealServer: Bool { settings.describesRealServer }

  /// Reports that the seed script has loaded the initial data. If a script is expected, `/health` and `/readyz` fail
  /// until this call.
  public func seedDidRun() { isSeeding.store(false, ordering: .relaxed) }

  public func removeTemporaryFiles() { tls?.removeFiles() }

  /// A single node listens on all addresses.
  public func urlsOfSingleNode() throws(EtcdError) -> [String] { try reserve(requestedURLs, forNode: 0) }

  /// The URL of one node of a cluster. With a single address for the cluster, the nodes use consecutive ports.
  ///
  /// - Parameter number: the node's number, from 0.
  public func urls(ofNode number: Int) throws(EtcdError) -> [String] {
    try reserve(try Self.selectURLs(from: requestedURLs, forNode: number), forNode: number)
  }

  public func open(at urls: [String], for node: EtcdNode) async throws(EtcdError) -> ClientPorts {
    var server = try serverSettings(urls)
    server.http.isSeeding = { [self] in isSeeding.load(ordering: .relaxed) }
    if let portGuard { server.limits.admits = { portGuard.admits($0, at: $1) } }
    // On systems where a listener can't bind a reserved port, release the reservations first.
    if !PortReservation.admitsListener { state.withLock { for url in urls { $0.reservations[url] = nil } } }
    // On other systems, keep `self` and its reservations alive until the ports are open.
    defer { withExtendedLifetime(self) {} }
    do {
      let ports = try await ClientPorts.open(server, for: node, monitor: monitor, settings.logger)
      node.recordClientURLs()
      return ports
    } catch {
      throw Self.listenFailure(error, at: urls)
    }
  }

  private func reserve(_ urls: [String], forNode number: Int) throws(EtcdError) -> [String] {
    if urls.isEmpty { return [] }
    _ = try serverSettings(urls)  // Validates the URLs.
    do {
      return try state.withLock { state in
        if let known = state.urls[number] { return known }
        let reserved = try urls.map { text in
          let url = try EtcdURL(text)
          guard let reservation = try url.reserveFreePort() else { return url.text }
          state.reservations[url.withPort(reservation.port)] = reservation
          return url.withPort(reservation.port)
        }
        let advertised = Set(reserved).sorted()
        state.urls[number] = advertised
        return advertised
      }
    } catch {
      throw Self.listenFailure(error, at: urls)
    }
  }

  private static func listenFailure(_ error: any Error, at urls: [String]) -> EtcdError {
    error as? EtcdError
      ?? EtcdError(.unavailable, "cannot listen on \(urls.joined(separator: ", "))", cause: "\(error)")
  }

  /// Expands `2379`, `:2379` or `host:2379` to a URL. Returns a complete URL unchanged.
  private static func url(from address: String, tls: EmbeddedTLS?) -> String {
    if address.contains("/") { return address }
    let scheme = tls == nil ? "http" : "https"
    let host = tls?.loopbackHost ?? "127.0.0.1"
    if address.allSatisfy(\.isNumber) { return "\(scheme)://\(host):\(address)" }
    return "\(scheme)://\(address.hasPrefix(":") ? host : "")\(address)"
  }

  private static func selectURLs(from urls: [String], forNode number: Int) throws(EtcdError) -> [String] {
    guard let first = urls.first else { return [] }
    if urls.count > 1 {
      guard number < urls.count else {
        throw EtcdError(
          .invalidArgument, "--listen has no address for node \(number + 1)",
          remedy: "specify an address for each node, or a single address to put the nodes on consecutive ports")
      }
      return [urls[number]]
    }
    guard number > 0 else { return [first] }
    guard let url = try? EtcdURL(first), let next = url.withPortIncreased(by: number) else {
      throw EtcdError(
        .invalidArgument, "cannot derive a port for node \(number + 1) from the address \(first)",
        remedy: "specify an address for each node, separated by commas")
    }
    return [next]
  }

  private func serverSettings(_ urls: [String]) throws(EtcdError) -> ServerSettings {
    let text = urls.joined(separator: ",")
    var values = settings.values
    for flag in [FlagTable.listenClientURLs, FlagTable.advertiseClientURLs] {
      if let problem = flag.problem(with: text) {
        throw EtcdError(.invalidArgument, problem, remedy: "use an address such as http://127.0.0.1:2379")
      }
      values.set(flag, to: text, from: .commandLine)
    }
    var server = try ServerSettings(values)
    server.givenDataDirectory = tls?.temporaryDirectory  // Where `auto-tls` looks for its certificate.
    if tls == nil, let url = server.listenClientURLs.first(where: \.scheme.isTLS) {
      throw EtcdError(
        .invalidArgument, "\(url.text): the embedded node has no certificate",
        remedy: "use an http URL, or pass a --config-file that sets cert-file and key-file, or auto-tls")
    }
    return server
  }
}
