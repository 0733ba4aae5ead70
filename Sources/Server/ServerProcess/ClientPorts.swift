import EtcdAPI
import EtcdServer
import EtcdServices
import GRPCWire
import Logging
import NIOCore
import NIOPosix
import TransportSecurity

/// The ports on which a node serves clients.
public struct ClientPorts: Sendable {
  private let entrance = ClientEntrance()
  /// Serve only health checks and metrics.
  private var metricsListeners: [ClientListener] = []
  /// The URLs that clients connect to, such as `http://127.0.0.1:2379`. Port 0 is replaced by the port that the system
  /// chose.
  public private(set) var urls: [String] = []

  /// One core is left for the thread that commits. Every write waits while that thread waits for a core.
  private static let loops = MultiThreadedEventLoopGroup(
    numberOfThreads: min(max(1, System.coreCount - 1), ConnectionBudget.process.maxEventLoops))
  /// Health checks are answered even while clients keep their event loops busy.
  private static let metricsLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1)

  private init() {}

  /// Opens the file descriptors of the event loops, before connections to another port can take them.
  static func startEventLoops() { _ = loops }

  /// Opens all ports that the flags name, or none. Clients that connect before the node can serve them wait.
  /// - Parameter connections: lists the connections of all ports.
  static func open(
    _ settings: ServerSettings, for node: EtcdNode, connections: OpenConnections = OpenConnections(), _ logger: Logger
  ) async throws -> ClientPorts {
    ProcessMetrics.register(in: node.metrics.registry)
    FeatureGates.register(settings.values, in: node.metrics.registry)
    let services = ServiceRouter(
      node, certificatesNameUsers: settings.clients.requiresCertificate,
      slowCalls: SlowCallLog(logger, limit: settings.slowCallDuration))
    let calls = AdmissionRouter(
      MetricsRouter(
        services, metrics: node.metrics.registry, measuresTime: settings.metrics == "extensive"),
      node: node)
    let http = ClientHTTP(node, calls: calls, configuration: settings.http)
    var ports = ClientPorts()
    let tls = try settings.reloadingClientTLS(logger)
    let log = ConnectionLog(logger, for: .clients)
    func bind(
      _ url: EtcdURL, takesPlainText: Bool = false, checksAddresses: Bool = false, _ calls: any CallRouter,
      _ http: ClientHTTP, kind: ConnectionBudget.PortKind
    ) async throws -> ClientListener {
      let listener = try await url.bind { address in
        try await ClientListener.bind(
          address, tls: url.scheme.isTLS ? tls?.serverTLS(checkingAddresses: checksAddresses) : nil,
          takesPlainText: takesPlainText, limits: settings.limits,
          node: node, calls: calls, http: http, group: kind == .metrics ? metricsLoop : loops,
          sharesPort: settings.sharesPorts,
          isReading: kind == .metrics, openConnections: connections, kind: kind, report: log.report,
          whenFull: log.reportFull)
      }
      ports.urls.append(url.withPort(listener.port))
      return listener
    }
    do {
      let urls = settings.listenClientURLs + settings.listenClientHTTPURLs
      for (index, url) in urls.enumerated() {
        let calls: any CallRouter = index < settings.listenClientURLs.count ? calls : NoCalls()
        let other = urls.first { $0 != url && $0.address == url.address && $0.port != 0 }
        // One port serves both `http` and `https`.
        if let other, !url.scheme.isTLS, other.scheme.isTLS {
          ports.urls.append(url.text)
        } else {
          ports.entrance.add(
            try await bind(url, takesPlainText: other != nil, calls, http, kind: .client))
        }
      }
      // etcd opens these ports as it does those for peers.
      let checksAddresses = !settings.clients.skipsAddressCheck
      for url in settings.listenMetricsURLs {
        ports.metricsListeners.append(
          try await bind(
            url, checksAddresses: checksAddresses, NoCalls(), http.withoutGateway, kind: .metrics))
      }
    } catch {
      await ports.close(within: .zero)
      throw error
    }
    node.whenOpenToClients { [entrance = ports.entrance] in entrance.open() }
    return ports
  }

  /// Opens ports for the shell's own node, with etcd's default settings.
  ///
  /// - Parameter urls: in the form of `--listen-client-urls`, without TLS.
  public static func open(at urls: [String], for node: EtcdNode) async throws(EtcdError) -> ClientPorts {
    let settings = try settings(urls)
    do {
      return try await open(settings, for: node, Logger(label: "etch") { _ in SwiftLogNoOpLogHandler() })
    } catch let error as EtcdError {
      throw error
    } catch {
      throw EtcdError(.unavailable, "cannot listen on \(urls.joined(separator: ", "))", cause: "\(error)")
    }
  }

  /// The client URLs that the shell's own node would advertise when it listens on these.
  public static func check(_ urls: [String]) throws(EtcdError) -> [String] {
    try settings(urls).advertiseClientURLs.map(\.text)
  }

  /// The URL on which one node of the shell's cluster listens. With a single URL for the whole cluster, the nodes use
  /// consecutive ports from there.
  ///
  /// - Parameter number: the node's number, from 0.
  public static func urls(_ urls: [String], ofNode number: Int) throws(EtcdError) -> [String] {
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
    guard let url = try? EtcdURL(first), let next = url.atPort(after: number) else {
      throw EtcdError(
        .invalidArgument, "there is no port for node \(number + 1) after \(first)",
        plainly: "cannot derive a port for node \(number + 1) from the address \(first)",
        remedy: "specify an address for each node, separated by commas")
    }
    return [next]
  }

  private static func settings(_ urls: [String]) throws(EtcdError) -> ServerSettings {
    let text = urls.joined(separator: ",")
    var values = FlagValues()
    for flag in [FlagTable.listenClientURLs, FlagTable.advertiseClientURLs] {
      if let problem = flag.problem(with: text) {
        throw EtcdError(.invalidArgument, problem, remedy: "use an address such as http://127.0.0.1:2379")
      }
      values.set(flag, to: text, from: .commandLine)
    }
    let settings = try ServerSettings(values)
    if let url = settings.listenClientURLs.first(where: \.scheme.isTLS) {
      throw EtcdError(
        .invalidArgument, "\(url.text): the shell's own node doesn't support TLS",
        plainly: "\(url.text): the embedded node doesn't support TLS",
        remedy: "use an http URL, or run `etch serve` with --cert-file and --key-file")
    }
    return settings
  }

  /// Stops reading from clients, as a stopped process does, or resumes.
  public func setReading(_ reads: Bool) {
    entrance.setPaused(!reads)
    for listener in metricsListeners { listener.setReading(reads) }
  }

  /// Accepts no more clients, waits for running calls to end, and closes the remaining connections after `timeout`.
  public func close(within timeout: Duration) async {
    await withTaskGroup { group in
      for listener in entrance.listeners + metricsListeners {
        group.addTask { await listener.shutDown(within: timeout) }
      }
    }
  }
}

extension ServerSettings {
  /// The TLS settings of the client ports; nil if none of them uses TLS.
  fileprivate func reloadingClientTLS(_ logger: Logger) throws -> ReloadingTLS? {
    warnOfUnusedTLS(logger)
    let settings = try clientTLS(logger)
    guard let url = (listenClientURLs + listenClientHTTPURLs + listenMetricsURLs).first(where: \.scheme.isTLS) else {
      return nil
    }
    guard let settings else {
      throw EtcdError.refusal(
        "TLS key/cert (--cert-file, --key-file) must be provided for client url \(url.text) with HTTPS scheme",
        remedy: "specify --cert-file and --key-file, or listen on an http URL")
    }
    return try ReloadingTLS(settings, logger: logger)
  }
}
