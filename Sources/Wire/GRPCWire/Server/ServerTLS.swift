import NIOCore
import NIOSSL

/// The TLS settings of a server.
public struct ServerTLS: Sendable {
  /// Makes the TLS configuration for each accepted connection, on its event loop, so certificates can change while the
  /// server runs. The context should offer `applicationProtocols`.
  public var makeSide: @Sendable () throws -> TLSSide

  /// Identifies a client from its verified certificate and its address. Requests wait for the result, and a failure
  /// closes the connection.
  public var identify: Identify?

  public typealias Identify =
    @Sendable (NIOSSLCertificate, SocketAddress?, any EventLoop) -> EventLoopFuture<Peer.Certificate>

  public init(makeSide: @escaping @Sendable () throws -> TLSSide, identify: Identify? = nil) {
    self.makeSide = makeSide
    self.identify = identify
  }

  /// The protocols that the server offers by ALPN.
  public static let applicationProtocols = ["h2", "http/1.1"]
}
