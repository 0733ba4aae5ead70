import NIOCore
import NIOPosix
import Platform
import Synchronization

/// A server's socket and its connections. One port serves gRPC, other HTTP/2, and HTTP/1.1.
public final class Listener: Sendable {
  public typealias FullHandler = @Sendable (ConnectionBudget.PortKind, _ cause: String) -> Void

  public let address: SocketAddress
  private let channel: any Channel
  private let connections: AcceptedChannels

  private init(channel: any Channel, address: SocketAddress, connections: AcceptedChannels) {
    self.channel = channel
    self.address = address
    self.connections = connections
  }

  public var port: Int? { address.port }

  /// Starts listening. Replaces a socket file left by an earlier listener, and removes it at the end.
  ///
  /// - Parameters:
  ///   - tls: plain text if nil.
  ///   - takesPlainText: whether clients may connect without TLS, too.
  ///   - sharesPort: whether other processes may listen on the same port.
  ///   - isReading: whether to accept connections at once. Otherwise they wait until ``setReading(_:)``.
  ///   - openConnections: the registry to add connections to. Several listeners can share one.
  ///   - kind: the share of the ``ConnectionBudget`` that the connections use.
  ///   - report: called for connections that ended with a problem, on their event loops.
  ///   - whenFull: called when new connections have to wait, at most once a minute.
  public static func bind(
    _ address: NetworkAddress, tls: ServerTLS? = nil, takesPlainText: Bool = false,
    limits: ServerLimits = ServerLimits(), calls: any CallRouter, http: any HTTPRouter, group: any EventLoopGroup,
    sharesPort: Bool = false, isReading: Bool = true, openConnections: OpenConnections = OpenConnections(),
    kind: ConnectionBudget.PortKind = .client,
    report: @escaping @Sendable (ConnectionProblem, Peer) -> Void = { _, _ in },
    whenFull: @escaping FullHandler = { _, _ in }
  ) async throws -> Listener {
    let service = Service(limits: limits, calls: calls, http: http, identify: tls?.identify, report: report)
    let connections = AcceptedChannels()
    var bootstrap = ServerBootstrap(group: group)
      .serverChannelOption(.backlog, value: 1024)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.autoRead, value: false)  // `AcceptGate` turns it on.
      .serverChannelOption(.maxMessagesPerRead, value: ConnectionBudget.process.acceptBatchSize)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          let gate = AcceptGate(kind: kind, isPaused: !isReading, whenFull: whenFull)
          try channel.pipeline.syncOperations.addHandler(gate)
        }
      }
      .childChannelInitializer { channel in
        if limits.admits?(channel.remoteAddress, channel.localAddress) == false {
          channel.close(promise: nil)
          return channel.eventLoop.makeSucceededVoidFuture()
        }
        address.enableTCPKeepAlive(on: channel)
        connections.add(channel)
        let peer = openConnections.add(channel)
        return channel.eventLoop.makeCompletedFuture { try setUp(channel, peer, service, tls, takesPlainText) }
      }
    if sharesPort, case .host = address {
      bootstrap = bootstrap.serverChannelOption(.socketOption(.init(rawValue: SO_REUSEPORT)), value: 1)
    }
    let channel =
      switch address {
      case .host(let host, let port): try await bootstrap.bind(host: host, port: port).get()
      case .unix(let path): try await bootstrap.bind(unixDomainSocketPath: path, cleanupExistingSocketFile: true).get()
      }
    return Listener(channel: channel, address: channel.localAddress!, connections: connections)
  }

  private static func setUp(
    _ channel: any Channel, _ peer: Peer, _ service: Service, _ tls: ServerTLS?, _ takesPlainText: Bool
  ) throws {
    let pipeline = channel.pipeline.syncOperations
    var peer = peer
    peer.isSecure = tls != nil && !takesPlainText
    if let tls, !takesPlainText {
      do {
        try pipeline.addHandlers(tls.makeSide().serverHandlers())
      } catch {
        service.report(.tlsFailed(error), peer)
        throw error
      }
    }
    try pipeline.addHandler(ProtocolSniffer(service: service, peer: peer, optionalTLS: takesPlainText ? tls : nil))
  }

  /// Stops or resumes reading from clients. The connections stay open, like those of a suspended process.
  public func setReading(_ reads: Bool) {
    channel.pipeline.fireUserInboundEventTriggered(AcceptGate.SetPaused(isPaused: !reads))
    for channel in connections.all { channel.setOption(.autoRead, value: reads).whenComplete { _ in } }
  }

  /// Stops accepting connections, lets open calls finish, and closes the remaining connections after `timeout`.
  public func shutDown(within timeout: Duration) async {
    try? await channel.close()
    let deadline = NIODeadline.now() + TimeAmount(timeout)
    let all = connections.shutDown()
    for channel in all { channel.pipeline.fireUserInboundEventTriggered(ListenerEvent.shuttingDown) }
    for channel in all {
      let timer = channel.eventLoop.scheduleTask(deadline: deadline) { channel.pipeline.syncOperations.closeAtOnce() }
      try? await channel.closeFuture.get()
      timer.cancel()
    }
  }

  deinit {
    // Don't close the channel twice, because a closed channel's event loop may no longer exist.
    if channel.isActive { channel.close(promise: nil) }
    for channel in connections.shutDown() { channel.close(promise: nil) }
  }
}

/// One listener's channels, for pausing and closing them. ``OpenConnections`` only lists clients, across listeners.
private final class AcceptedChannels: Sendable {
  private struct State {
    var channels: [ObjectIdentifier: any Channel] = [:]
    var isShuttingDown = false
  }

  private let state = Mutex(State())

  func add(_ channel: any Channel) {
    let isShuttingDown = state.withLock { state in
      if !state.isShuttingDown { state.channels[ObjectIdentifier(channel)] = channel }
      return state.isShuttingDown
    }
    if isShuttingDown { return channel.close(promise: nil) }
    channel.closeFuture.whenComplete { [weak self] _ in
      _ = self?.state.withLock { $0.channels.removeValue(forKey: ObjectIdentifier(channel)) }
    }
  }

  var all: [any Channel] { state.withLock { Array($0.channels.values) } }

  /// Closes new connections immediately from now on, and returns the current ones.
  func shutDown() -> [any Channel] {
    state.withLock { state in
      state.isShuttingDown = true
      return Array(state.channels.values)
    }
  }
}
