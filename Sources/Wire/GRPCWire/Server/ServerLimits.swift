import NIOCore

/// The limits for a server's clients, and the timing of keep-alive.
public struct ServerLimits: Sendable {
  /// The maximum size of a received message in bytes, after decompression.
  public var maxMessageSize = 4 << 20
  /// The maximum number of open calls on a connection.
  public var maxConcurrentStreams = 10_000
  /// The maximum size of an HTTP request's content in bytes.
  public var maxBodySize = 4 << 20
  /// Time for a client to establish HTTP/2, or to make its first HTTP/1.1 request, including TLS.
  public var handshakeTimeout = Duration.seconds(30)
  /// Time after which an HTTP/1.1 connection is closed if it is idle, or the client stops reading a finished response.
  public var idleTimeout = Duration.seconds(180)
  /// The minimum time between a client's PINGs, unless it received data in between. Faster clients are disconnected.
  public var minPingInterval = Duration.seconds(5)
  /// Time without data from a client after which the server sends a PING.
  public var keepAliveInterval = Duration.seconds(7200)
  /// Time to wait for the response to that PING.
  public var keepAliveTimeout = Duration.seconds(20)
  /// Decides whether to serve a new connection, before anything is read from it. Nil serves all.
  public var admits: (@Sendable (_ client: SocketAddress?, _ server: SocketAddress?) -> Bool)?
  /// The remaining limits of an HTTP/2 connection, which no setting changes.
  var connection = Limits()

  public init() {}
}
