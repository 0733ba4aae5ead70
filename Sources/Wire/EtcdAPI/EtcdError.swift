/// A failed call: the code and text that etcd's clients see, and an explanation for the user.
///
///     Error: etcdserver: mvcc: required revision has been compacted      <- message, verbatim etcd's
///       cause:  revision 3 was compacted; the oldest kept is 12          <- cause
///       remedy: read at revision 12 or later                             <- remedy
public struct EtcdError: Error, Sendable, Equatable {
  /// gRPC's status codes, by number.
  public enum Code: Int, Sendable {
    case ok = 0
    case cancelled, unknown, invalidArgument, deadlineExceeded, notFound, alreadyExists, permissionDenied
    case resourceExhausted, failedPrecondition, aborted, outOfRange, unimplemented, `internal`, unavailable, dataLoss
    case unauthenticated
  }

  /// Why there is no usable connection.
  public enum ConnectionProblem: Sendable, Equatable {
    /// Nothing listens on the port.
    case refused
    /// The host or a proxy can't be reached, or the connection broke.
    case network
    /// The SSH tunnel is down or must not be used, so nothing is known about the server.
    case tunnel
    /// The server has accepted the connection, but has sent nothing.
    case handshakeTimeout
    /// The server can't load its own certificate.
    case serverCertificateMissing
    /// One side has rejected the other's certificate, or the client can't load its own.
    case certificate
    /// The client and the server don't agree on the protocol.
    case protocolMismatch
    /// The server has accepted the connection, but doesn't respond to requests.
    case unresponsive
    /// A plain HTTP response, such as /metrics, began to arrive, but the time ran out.
    case slowPage
    /// A plain HTTP response began to arrive, but was cut short or can't be read.
    case brokenPage
    /// The server at an advertised address has not proved to be a member, or must not be sent the client's credentials.
    case unverified
    /// An advertised address leads to another cluster.
    indirect case otherCluster(id: UInt64)

    /// True if the server may be serving other clients normally.
    public var serverMayBeRunning: Bool {
      switch self {
      case .certificate, .protocolMismatch, .unresponsive, .slowPage, .brokenPage, .unverified, .otherCluster, .tunnel:
        true
      case .refused, .network, .handshakeTimeout, .serverCertificateMissing: false
      }
    }

    public var involvesCertificate: Bool { self == .certificate || self == .serverCertificateMissing }
  }

  public var code: Code
  /// etcd's text if it is one of etcd's errors (api/v3rpc/rpctypes/error.go). Clients compare it.
  public var message: String
  public var cause: String?
  public var remedy: String?
  /// The commands that carry out the remedy.
  public var commands: [SuggestedCommand]
  public var connectionProblem: ConnectionProblem?
  /// True if the login before a request has timed out, so that the request itself was never sent.
  package var isLoginTimeout = false

  public init(
    _ code: Code, _ message: String, cause: String? = nil, remedy: String? = nil,
    run commands: [SuggestedCommand] = []
  ) {
    self.code = code
    self.message = message
    self.cause = cause
    self.remedy = remedy
    self.commands = commands
  }

  /// True if this is one of the given errors. Only the message counts, as it does for etcd's own client.
  public func `is`(_ kinds: EtcdError...) -> Bool { kinds.contains { $0.message == message } }

  /// Whether the server was unavailable or timed out, as opposed to rejecting the request.
  package var isUnavailableOrTimeout: Bool { code == .unavailable || code == .deadlineExceeded }

  /// Returns the error with a cause or a remedy added. A new remedy replaces both the old text and the old commands.
  public func explained(cause: String? = nil, remedy: String? = nil, run commands: [SuggestedCommand] = []) -> EtcdError
  {
    var error = self
    error.cause = cause ?? self.cause
    if remedy != nil || !commands.isEmpty {
      error.remedy = remedy
      error.commands = commands
    }
    return error
  }
}

extension EtcdError: CustomStringConvertible {
  public var description: String {
    var text = message
    if let cause { text += "\n  cause:  \(cause)" }
    if let remedy { text += "\n  remedy: \(remedy)" }
    for command in commands { text += "\n  \(command.promptLine)" }
    return text
  }
}

/// Runs an async call and returns its value or error as a `Result`.
package func outcome<Answer>(of call: () async throws(EtcdError) -> Answer) async -> Result<Answer, EtcdError> {
  do throws(EtcdError) { return .success(try await call()) } catch { return .failure(error) }
}
