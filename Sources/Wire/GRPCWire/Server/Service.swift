/// The settings shared by all connections of a listener.
struct Service: Sendable {
  let limits: ServerLimits
  let calls: any CallRouter
  let http: any HTTPRouter
  let identify: ServerTLS.Identify?
  /// Called for connections that ended with a problem.
  let report: @Sendable (ConnectionProblem, Peer) -> Void
}

/// Why a server closed or refused a connection.
public enum ConnectionProblem: Sendable {
  /// The TLS handshake failed on either side, or the client sent plain text. The error is usually a ``TLSFailure``.
  case tlsFailed(any Error)
  /// The client violated HTTP/2 or exceeded a limit.
  case protocolViolated(HTTP2Error)
  /// The client made no request in time.
  case handshakeTimedOut
  /// The client didn't answer a keep-alive PING.
  case keepAliveTimedOut
}

extension ConnectionProblem: CustomStringConvertible {
  public var description: String {
    switch self {
    case .tlsFailed(let error): "TLS handshake failed: \(error)"
    case .protocolViolated(let error): "the client violated HTTP/2: \(error)"
    case .handshakeTimedOut: "timed out waiting for the client's first request"
    case .keepAliveTimedOut: "the client did not answer a keep-alive PING"
    }
  }
}

/// A user event that a listener sends to its connections.
enum ListenerEvent {
  /// The server is shutting down: finish open requests and accept no new ones.
  case shuttingDown
}
