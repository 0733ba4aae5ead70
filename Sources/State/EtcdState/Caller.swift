import EtcdAPI

/// The user on whose behalf a request is made. Permissions are checked against it, and log entries carry it in their
/// header.
public enum Caller: Sendable, Equatable {
  /// A call without a token or a client certificate that names a user.
  case anonymous
  /// A user that a token or a client certificate names.
  /// - Parameter authRevision: the auth revision at which the token was issued. Requests with an outdated revision are
  ///   refused (etcd's "old auth revision").
  case user(name: String, authRevision: UInt64)
  /// The node itself, or the shell in its process: may do everything.
  case root
}

// The caller in the header of a log entry:
//
//     caller                          username   auth_revision
//     .anonymous                      ""         0
//     .user("alice", 7)               "alice"    7
//     .root                           "root"     2^64-1: to etcd, this is the root user with a token that never expires
extension Caller {
  /// The user's name; empty for an anonymous caller.
  var name: String {
    switch self {
    case .anonymous: ""
    case .user(let name, _): name
    case .root: Self.rootName
    }
  }

  private static let rootName = "root"
  private static let newestRevision = UInt64.max

  /// Reads the caller from a log entry's header.
  public init(_ header: RequestHeader) {
    switch (header.username, header.authRevision) {
    case ("", 0): self = .anonymous
    case (Self.rootName, Self.newestRevision): self = .root
    case (let name, let revision): self = .user(name: name, authRevision: revision)
    }
  }

  /// Writes the caller to a log entry's header, so that every member, etcd's too, checks the same permissions.
  func fill(_ header: inout RequestHeader) {
    switch self {
    case .anonymous: break
    case .user(let name, let revision):
      header.username = name
      header.authRevision = revision
    case .root:
      header.username = Self.rootName
      header.authRevision = Self.newestRevision
    }
  }
}
