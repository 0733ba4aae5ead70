import NIOCore
import NIOPosix
import NIOSSL

/// The address and security of a connection.
public struct GRPCTarget: Sendable {
  public var address: NetworkAddress
  /// The value of `:authority` in every request.
  public var authority: String
  /// Nil for plain text. The context should offer the application protocol `h2`.
  public var tls: TLSSide?
  /// The server's name, which is sent as SNI unless it is an IP address.
  public var serverHostname: String?
  /// Nil for a direct connection.
  public var proxy: HTTPProxy?
  /// The tunnel to connect through, if any. It takes precedence over `proxy`.
  public var tunnel: (any Tunnel)?
  public var userAgent: String
  /// Looks up the addresses of a host name; nil for the system's resolver.
  var resolver: (any Resolver & Sendable)?

  public init(
    _ address: NetworkAddress, authority: String, tls: TLSSide? = nil, serverHostname: String? = nil,
    userAgent: String = "etch"
  ) {
    self.address = address
    self.authority = authority
    self.tls = tls
    self.serverHostname = serverHostname
    self.userAgent = userAgent
  }
}

/// Tests the connection with a PING if calls are open and nothing was received for `interval`.
public struct GRPCKeepAlive: Sendable, Equatable {
  /// etcd and gRPC servers close the connections of clients that send PINGs more often than every five seconds.
  public static let shortestInterval = Duration.seconds(5)

  public let interval: Duration
  /// Time to wait for the response before the connection is closed.
  public let timeout: Duration

  /// - Parameter interval: raised to `shortestInterval` if it is shorter.
  public init(interval: Duration, timeout: Duration) {
    self.interval = max(interval, Self.shortestInterval)
    self.timeout = timeout
  }
}

/// Why a connection couldn't be established.
public enum GRPCConnectionError: Error, Sendable {
  /// No server listens at the address.
  case refused
  /// Another system error, such as a missing route or socket file, or the error of a ``Tunnel``.
  case unreachable(any Error)
  case nameNotResolved(host: String, any Error)
  /// There was no connection, or no HTTP/2 on it, within the time limit.
  case timedOut(isConnected: Bool)
  /// TLS failed, detected by this side or by the server. The error is NIOSSL's, or that of ``TLSSide/Verify``. The
  /// certificate is set if the server sent one.
  case tlsFailed(any Error, peerCertificate: NIOSSLCertificate?)
  /// The server closed the connection before it confirmed HTTP/2.
  case closedDuringHandshake
  /// The server's first bytes aren't HTTP/2 but, for example, an HTTP/1 response or a TLS alert.
  case notHTTP2(firstBytes: ByteBuffer)
  indirect case proxy(HTTPProxy, HTTPProxy.Failure)
  case cancelled
}

/// Why a connection ended.
public enum GRPCConnectionEnd: Sendable {
  case closedLocally
  /// The server sent GOAWAY.
  case goneAway(HTTP2ErrorCode, reason: String)
  /// The server closed the connection, or it failed with a system error.
  case lost((any Error)?)
  /// The server didn't answer a keep-alive PING.
  case keepAliveTimedOut
  /// The server violated HTTP/2.
  case protocolViolated(HTTP2Error)
}

extension GRPCConnectionEnd: CustomStringConvertible {
  public var description: String {
    switch self {
    case .closedLocally: "the connection was closed"
    case .goneAway(let code, let reason):
      "the server closed the connection (\(code)\(reason.isEmpty ? "" : ": \(reason)"))"
    case .lost(nil): "the server closed the connection"
    case .lost(let error?): "the connection was lost: \(error)"
    case .keepAliveTimedOut: "the server did not answer a keep-alive PING"
    case .protocolViolated(let error): "HTTP/2 protocol error: \(error)"
    }
  }
}
