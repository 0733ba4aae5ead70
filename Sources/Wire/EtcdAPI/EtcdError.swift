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

  public var code: Code
  /// etcd's text if it is one of etcd's errors (api/v3rpc/rpctypes/error.go). Clients compare it.
  public var message: String
  /// The cause, if known.
  public var cause: String?
  /// How to resolve it, if known.
  public var remedy: String?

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
    EtcdError(code, message, cause: cause ?? self.cause, remedy: remedy ?? self.remedy)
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
