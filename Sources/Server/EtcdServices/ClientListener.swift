import EtcdServer
import GRPCWire
import NIOCore

/// A port for clients, with etcd's gRPC services and HTTP paths.
public struct ClientListener: Sendable {
  private let listener: Listener

  /// Opens the port.
  ///
  /// - Parameters:
  ///   - tls: nil for plain text.
  ///   - takesPlainText: whether clients may connect without TLS.
  ///   - limits: per-connection limits; the node sets the maximum message size.
  ///   - http: answers requests that are not gRPC.
  ///   - sharesPort: whether other processes may listen on the same port.
  ///   - isReading: whether connections are accepted at once. Otherwise they wait for ``setReading(_:)``.
  ///   - openConnections: the registry of connections, which several ports may share.
  ///   - kind: selects the file descriptor budget that the connections count against.
  ///   - report: called for connections that ended with an error.
  ///   - whenFull: called when new connections have to wait.
  public static func bind(
    _ address: NetworkAddress, tls: ServerTLS? = nil, takesPlainText: Bool = false, limits: ServerLimits = .etcd,
    node: EtcdNode, calls: any CallRouter, http: any HTTPRouter, group: any EventLoopGroup, sharesPort: Bool = false,
    isReading: Bool = true,
    openConnections: OpenConnections = OpenConnections(), kind: ConnectionBudget.PortKind = .client,
    report: @escaping @Sendable (ConnectionProblem, Peer) -> Void = { _, _ in },
    whenFull: @escaping Listener.FullHandler = { _, _ in }
  ) async throws -> ClientListener {
    var limits = limits
    limits.maxMessageSize = node.maxMessageSize
    // Allow larger HTTP bodies, because the gateway's requests encode keys and values in Base64.
    limits.maxBodySize = max(limits.maxBodySize, 2 * node.maxMessageSize)
    return ClientListener(
      listener: try await .bind(
        address, tls: tls, takesPlainText: takesPlainText, limits: limits, calls: calls, http: http, group: group,
        sharesPort: sharesPort, isReading: isReading, openConnections: openConnections, kind: kind, report: report,
        whenFull: whenFull))
  }

  public var address: SocketAddress { listener.address }
  public var port: Int? { listener.port }

  /// Stops or resumes reading from clients.
  public func setReading(_ reads: Bool) { listener.setReading(reads) }

  /// Accepts no more connections, lets running calls finish, and closes the rest after `timeout`.
  public func shutDown(within timeout: Duration) async { await listener.shutDown(within: timeout) }
}

extension ServerLimits {
  /// etcd's defaults. The number of calls is not limited.
  public static var etcd: ServerLimits {
    var limits = ServerLimits()
    limits.maxConcurrentStreams = Int(Int32.max)
    return limits
  }
}
