import EtcdAPI
import GRPCWire
import NIOCore
import Platform
import SwiftProtobuf
import Synchronization

/// A client for a remote cluster, over gRPC.
///
/// It connects at the first call, to the first endpoint that responds, and uses that connection for all calls. If the
/// connection breaks, or its member is unavailable, another endpoint takes over (``EndpointBalancer``). Failed calls
/// are repeated according to ``RetryPolicy``. Before the first connection, a call fails as soon as all endpoints have
/// failed, unless the configuration says to wait. Later, a call waits for an endpoint to return, within its time limit.
public final class RemoteEtcd: Etcd {
  /// The configured endpoints, or the member to which the client has failed over.
  public var endpoints: [String] { if let failover { [failover] } else { givenEndpoints } }
  let configuration: Configuration
  let authenticator: Authenticator
  let dialer: Dialer
  let memberDialer: MemberDialer
  let connector: Connector
  let hasConnected = Atomic(false)
  /// The watches to move when the client fails over. They are tracked only with a ``MemberRoster``.
  let openWatches = Mutex<[ResumingWatch.Reference]>([])
  let renewals = Mutex(Renewals())
  /// Connections for calls to a specific endpoint; nil after ``close()``.
  private let endpointConnectors = Mutex<[String: Connector]?>([:])

  /// - Throws: if an endpoint, certificate or key is invalid. This makes no connection.
  public convenience init(_ configuration: Configuration) throws(EtcdError) {
    try self.init(configuration, sharing: nil)
  }

  /// - Parameter shared: another client's dialer, which knows the endpoints that the user configured.
  init(_ configuration: Configuration, sharing shared: MemberDialer?) throws(EtcdError) {
    guard !configuration.endpoints.isEmpty else {
      throw EtcdError(
        .invalidArgument, "no endpoint was specified",
        remedy: "specify an endpoint with --endpoints")
    }
    var parsed: [Endpoint] = []
    for text in configuration.endpoints {
      let endpoint = try Endpoint(text)
      if !parsed.contains(endpoint) { parsed.append(endpoint) }
    }
    self.configuration = configuration
    let executor = try Self.sharedExecutor()
    let proxyRules = ProxyRules(allowsClearPassword: configuration.allowsClearProxyPassword)
    let tls = try TLSSetup(configuration.tls, for: parsed, through: configuration.tunnel, proxyRules: proxyRules)
    let dialer = Dialer(
      loop: executor.loop, executor: executor, timeout: configuration.dialTimeout,
      keepAlive: GRPCKeepAlive(
        interval: max(configuration.keepAliveInterval, .seconds(10)), timeout: configuration.keepAliveTimeout),
      tls: tls, improveRemedy: configuration.improveRemedy)
    let hasCredentials = configuration.user != nil || configuration.token != nil
    let memberDialer =
      shared ?? MemberDialer(dialer, given: parsed, hasCredentials: hasCredentials, roster: configuration.roster)
    let connector = Connector(
      parsed, dialer: memberDialer, waitObserver: configuration.waitObserver,
      failoverEndpoints: configuration.roster.map { FailoverEndpoints(roster: $0, given: parsed, dialer: memberDialer) }
    )
    self.dialer = dialer
    self.memberDialer = memberDialer
    self.connector = connector
    authenticator = Authenticator(
      configuration.user, token: configuration.token, onAuthDisabled: configuration.onAuthDisabled,
      requiresLeader: { connector.canFailOver })
  }

  deinit { closeAll() }

  /// Tasks on this executor make calls without switching threads. It stays valid when the shell connects to another
  /// cluster.
  public var preferredExecutor: any TaskExecutor { dialer.executor }

  /// All clients of the process share a thread that is never stopped, because tasks on it may outlive them.
  private static let executor = Mutex<EventLoopTaskExecutor?>(nil)

  /// Starts the event loop unless it is running.
  static func sharedExecutor() throws(EtcdError) -> EventLoopTaskExecutor {
    try executor.withLock { executor throws(EtcdError) in
      if let executor { return executor }
      let started = EventLoopTaskExecutor(try startLoop())
      executor = started
      return started
    }
  }

  private static func startLoop() throws(EtcdError) -> any EventLoop {
    let tooManyFiles = EtcdError(
      .resourceExhausted, "too many open files", remedy: "raise the limit on open files, then start etch again",
      run: [.system("ulimit -n 1024")])
    // The standard streams and the event loop need three descriptors each, Dispatch five, signals two, a socket one.
    let descriptorsNeeded = 14
    if ResourceLimit.openFiles.current < descriptorsNeeded { throw tooManyFiles }
    do {
      return try EventLoops.startOne()
    } catch {
      throw error.code == EMFILE ? tooManyFiles : EtcdError(.resourceExhausted, error.description)
    }
  }

  /// How long a unary call of the current task may take.
  package var commandTimeout: Duration { CommandTimeout.current ?? configuration.commandTimeout }
  package var dialTimeout: Duration { configuration.dialTimeout }

  public func close() async { closeAll() }

  private func closeAll() {
    renewals.withLock { $0.stream.take() }?.cancel()
    connector.close()
    for pinned in (endpointConnectors.withLock { $0.take() } ?? [:]).values { pinned.close() }
  }

  /// The connector for a single endpoint.
  ///
  /// - Throws: if `text` isn't a valid endpoint, or the client is closed.
  func connector(at text: String) throws(EtcdError) -> Connector {
    let endpoint = try Endpoint(text)
    let pinned = endpointConnectors.withLock { endpointConnectors -> Connector? in
      if let cached = endpointConnectors?[text] { return cached }
      // Share the main connector if it can never connect to any other endpoint.
      if connector.given == [endpoint], roster == nil {
        endpointConnectors?[text] = connector
      } else {
        let dedicated = Connector([endpoint], dialer: memberDialer, waitObserver: configuration.waitObserver)
        endpointConnectors?[text] = dedicated
      }
      return endpointConnectors?[text]
    }
    guard let pinned else { throw .closedLocally }
    return pinned
  }
}
