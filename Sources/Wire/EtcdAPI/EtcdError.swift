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

  /// Why there is no usable connection, in the cases where the server may well be running.
  public enum ConnectionProblem: Sendable, Equatable {
    /// The client and the server don't agree on the protocol or on certificates.
    case settings
    /// The server has accepted the connection, but doesn't respond to requests.
    case unresponsive
    /// The server at an advertised address has not proved to be a member, or may not receive the client's credentials.
    case unverified
    /// An advertised address leads to another cluster.
    indirect case otherCluster(id: UInt64)
  }

  public var code: Code
  /// etcd's text if it is one of etcd's errors (api/v3rpc/rpctypes/error.go). Clients compare it.
  public var message: String
  /// The cause, if known.
  public var cause: String?
  /// How to resolve it, if known.
  public var remedy: String?
  public var connectionProblem: ConnectionProblem?

  public init(_ code: Code, _ message: String, cause: String? = nil, remedy: String? = nil) {
    self.code = code
    self.message = message
    self.cause = cause
    self.remedy = remedy
  }

  /// True if this is one of the given errors. Only the message counts, as it does for etcd's own client.
  public func `is`(_ kinds: EtcdError...) -> Bool { kinds.contains { $0.message == message } }

  /// Returns the error with a cause or a remedy added.
  public func explained(cause: String? = nil, remedy: String? = nil) -> EtcdError {
    var error = self
    error.cause = cause ?? self.cause
    error.remedy = remedy ?? self.remedy
    return error
  }
}

extension EtcdError: CustomStringConvertible {
  public var description: String {
    var text = message
    if let cause { text += "\n  cause:  \(cause)" }
    if let remedy { text += "\n  remedy: \(remedy)" }
    return text
  }
}
