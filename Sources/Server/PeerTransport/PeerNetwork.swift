import EtcdAPI
import EtcdServer
import GRPCWire
import Logging
import Metrics
import NIOCore
import NIOPosix
import Synchronization
import TransportSecurity

/// A member's side of the network between members, with etcd's peer protocol: its peer ports, and its connections to
/// the other members.
///
///     let network = try PeerNetwork(configuration)
///     try await network.listen(at: address, usesTLS: false)           refuses other members until `connect`
///     let cluster = try await network.fetchCluster(from: peerURLs)    only to join one
///     let node = try EtcdNode.boot(…, in: NodeEnvironment(connect: network.connect))
///     …
///     await node.close()
///     await network.close()
public final class PeerNetwork: Sendable {
  public struct Configuration: Sendable {
    /// The URLs that other members use for this one.
    public var peerURLs: [String]
    /// Certificates for `https` URLs, made for ``TLSSettings/Ports/peers``. Without them, this member can't listen
    /// there, and shows no certificate when it connects.
    public var tls: TLSSettings?
    /// The directory for the temporary files of incoming snapshots; nil to keep them in memory.
    public var snapshotDirectory: String?
    /// Whether other processes may listen on the same ports: etcd's `--socket-reuse-port`.
    public var sharesPorts = false
    public var timeouts = PeerTimeouts()
    public var logger = Logger(label: "etch.peers") { _ in SwiftLogNoOpLogHandler() }

    public init(peerURLs: [String]) { self.peerURLs = peerURLs }
  }

  /// Metrics of the traffic between members, with etcd's names. A node includes them in its own registry.
  public let metrics = MetricRegistry()
  private let peerMetrics: PeerMetrics
  private let configuration: Configuration
  private let tls: ReloadingTLS?
  private let listeners = Mutex<[Listener]>([])
  /// The node's connections, while there is a node.
  private let connections: NIOLoopBoundBox<PeerConnections?>

  /// - Throws: if a certificate is invalid. The error names its file.
  public init(_ configuration: Configuration) throws(EtcdError) {
    self.configuration = configuration
    tls = try configuration.tls.map { settings throws(EtcdError) in
      try ReloadingTLS(settings, logger: configuration.logger)
    }
    loop = try Self.sharedLoop.mapError { EtcdError(.resourceExhausted, $0.description) }.get()
    peerMetrics = PeerMetrics(metrics)
    connections = .makeEmptyBox(valueType: PeerConnections.self, eventLoop: loop)
  }

  /// The event loop for all peer traffic. Clients don't use this thread, so they can't delay heartbeats.
  private static let sharedLoop = Result(catching: EventLoops.startOne)
  private let loop: any EventLoop

  /// Opens a port for the other members. Until there is a node, they are asked to try again.
  ///
  /// - Returns: the port; nil for a Unix socket.
  /// - Throws: if the address can't be bound, or if TLS is requested without certificates.
  @discardableResult
  public func listen(at address: NetworkAddress, usesTLS: Bool) async throws -> Int? {
    if usesTLS, tls == nil {
      throw EtcdError(
        .invalidArgument, "cannot listen on TLS: KeyFile and CertFile are not presented",
        remedy: "specify --peer-cert-file and --peer-key-file, or listen on an http URL")
    }
    var limits = ServerLimits()
    limits.maxBodySize = PeerRouter.maxQuestionSize
    let log = ConnectionLog(configuration.logger, for: .peers)
    let throttle = LogThrottle()
    let listener = try await Listener.bind(
      address, tls: usesTLS ? tls?.serverTLS : nil, limits: limits, calls: NoCalls(),
      http: PeerRouter(connections: connections), group: loop, sharesPort: configuration.sharesPorts, kind: .peer
    ) { problem, peer in
      if throttle.isDue("\(peer.address?.ipAddress ?? "") \(problem)") { log.report(problem, peer) }
    } whenFull: { kind, cause in
      log.reportFull(kind, cause: cause)
    }
    listeners.withLock { $0.append(listener) }
    return listener.port
  }

  /// Creates a node's links to the other members. Pass this function as ``NodeEnvironment/connect``.
  public func connect(_ node: any NetworkNode, _ metadata: LogMetadata) -> any PeerLinks {
    let identity = PeerIdentity(
      clusterID: metadata.clusterID, memberID: metadata.nodeID, peerURLs: configuration.peerURLs)
    let times = ConnectionTimes()
    let links = EventLoopPeerLinks(loop, times)
    loop.execute { [self] in
      let context = PeerContext(
        node, identity: identity, caller: HTTPCaller(Dialer(loop: loop, tls: tls)), metrics: peerMetrics,
        connectedSince: times, logger: configuration.logger, files: TemporaryFiles(in: configuration.snapshotDirectory),
        timeouts: configuration.timeouts)
      links.begin(PeerConnections(context), at: connections)
    }
    return links
  }

  /// Closes the ports.
  public func close() async {
    let open = listeners.withLock { exchange(&$0, with: []) }
    for listener in open { await listener.shutDown(within: .seconds(1)) }
  }

  /// Asks the member at a URL, before there is a node.
  func ask(_ question: PeerQuestion, at url: EtcdURL, within timeout: TimeAmount) async throws(EtcdError) -> PeerAnswer
  {
    let result = await withCheckedContinuation { continuation in
      loop.execute { [loop, tls] in
        let caller = HTTPCaller(Dialer(loop: loop, tls: tls))
        caller.call(question.request, at: url, within: timeout) { result in
          caller.close()
          continuation.resume(returning: result)
        }
      }
    }
    switch result {
    case .success(let response): return try question.answer(in: response)
    case .failure(let failure): throw EtcdError(.unavailable, "\(failure)")
    }
  }
}

/// Passes the requests of other members to the node's connections, once there are any.
private struct PeerRouter: HTTPRouter {
  /// The body limit for requests other than Raft messages. It is etcd's limit for lease requests.
  static let maxQuestionSize = 64 << 10

  let connections: NIOLoopBoundBox<PeerConnections?>

  func receivesParts(at target: String) -> Bool { target == "/raft/snapshot" }

  /// Raises the body limit for Raft messages and snapshots that pass the identity check, because their sender may have
  /// a higher `--max-request-bytes`. Returns nil for other requests, which keep the limit `maxQuestionSize`.
  func maxBodySize(for request: HTTPRequest) -> Int? {
    guard request.method == "POST", request.path == "/raft" || request.path == "/raft/snapshot",
      (try? connections.value?.context.identity.check(request)) != nil
    else { return nil }
    return StreamDecoder.maxMessageSize
  }

  func open(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    guard let connections = connections.value else {
      return exchange.refuse(503, EtcdError.memberStarting.message)
    }
    connections.answer(request, exchange)
  }
}
