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
  /// The listeners that serve only health checks and metrics.
  private var metricsListeners: [ClientListener] = []
  /// The URLs that clients connect to, such as `http://127.0.0.1:2379`. Port 0 is replaced by the system's choice.
  public private(set) var urls: [String] = []

  /// The event loops for clients. One core is left free for the commit thread, on which every write waits.
  private static let loops = Result {
    try EventLoops.startGroup(count: min(max(1, System.coreCount - 1), ConnectionBudget.process.maxEventLoops))
  }
  /// A separate event loop, so that health checks are answered even while clients keep the other loops busy.
  private static let metricsLoop = Result(catching: EventLoops.startOne)

  private init() {}

  /// Starts the event loops early, before peer connections can use up the file descriptors that they need.
  static func startEventLoops() throws { _ = try loops.get() }

  /// Opens all ports that the flags name, or none. Clients that connect before the node can serve them wait.
  /// - Parameters:
  ///   - connections: tracks the open connections of all ports.
  ///   - monitor: observes the calls.
  static func open(
    _ settings: ServerSettings, for node: EtcdNode, connections: OpenConnections = OpenConnections(),
    monitor: CallMonitor?, _ logger: Logger
  ) async throws -> ClientPorts {
    ProcessMetrics.register(in: node.metrics.registry)
    FeatureGates.register(settings.values, in: node.metrics.registry)
    let services = ServiceRouter(
      node, usesClientCertAuth: settings.clients.requiresCertificate,
      slowCalls: SlowCallLog(logger, limit: settings.slowCallDuration))
    var calls: any CallRouter = AdmissionRouter(
      MetricsRouter(services, metrics: node.metrics.registry, measuresTime: settings.metrics == "extensive"), node: node
    )
    if let monitor { calls = MonitorRouter(calls, monitor: monitor, nodeName: node.name, connections: connections) }
    let http = ClientHTTP(node, calls: calls, configuration: settings.http)
    var ports = ClientPorts()
    let tls = try settings.reloadingClientTLS(logger)
    let log = ConnectionLog(logger, for: .clients)
    /// Opens one port, and adds its URL to `ports.urls`. A client port reads nothing until `entrance` opens.
    func bind(
      _ url: EtcdURL, takesPlainText: Bool = false, checksAddresses: Bool = false, _ calls: any CallRouter,
      _ http: ClientHTTP, kind: ConnectionBudget.PortKind
    ) async throws -> ClientListener {
      let group: any EventLoopGroup = kind == .metrics ? try metricsLoop.get() : try loops.get()
      let listener = try await url.bind { address in
        try await ClientListener.bind(
          address, tls: url.scheme.isTLS ? tls?.serverTLS(checkingAddresses: checksAddresses) : nil,
          takesPlainText: takesPlainText, limits: settings.limits,
          node: node, calls: calls, http: http, group: group, sharesPort: settings.sharesPorts,
          isReading: kind == .metrics, openConnections: connections, kind: kind, report: log.report,
          whenFull: log.reportFull)
      }
      ports.urls.append(url.withPort(listener.port))
      return listener
    }
    do {
      let urls = settings.listenClientURLs + settings.listenClientHTTPURLs
      for (index, url) in urls.enumerated() {
        let servesGRPC = index < settings.listenClientURLs.count
        let router: any CallRouter = servesGRPC ? calls : NoCalls()
        let sameAddressURL = urls.first { $0 != url && $0.address == url.address && $0.port != 0 }
        // If an address is listed with both `http` and `https`, the `https` listener serves both.
        if let sameAddressURL, !url.scheme.isTLS, sameAddressURL.scheme.isTLS {
          ports.urls.append(url.text)
        } else {
          ports.entrance.add(try await bind(url, takesPlainText: sameAddressURL != nil, router, http, kind: .client))
        }
      }
      // As in etcd, metrics ports check a client's address against its certificate, like peer ports.
      let checksAddresses = !settings.clients.skipsAddressCheck
      for url in settings.listenMetricsURLs {
        ports.metricsListeners.append(
          try await bind(url, checksAddresses: checksAddresses, NoCalls(), http.withoutGateway, kind: .metrics))
      }
    } catch {
      await ports.close(within: .zero)
      throw error
    }
    node.whenOpenToClients { [entrance = ports.entrance] in entrance.open() }
    return ports
  }

  /// Pauses or resumes reading from clients. A pause simulates a suspended process.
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
