import Essentials
import EtcdAPI

extension AccessRules {
  public enum Right: Sendable {
    case read, write
  }

  /// Throws unless a user may read or write a range of keys (etcd's `isOpPermitted`).
  ///
  /// - Parameters:
  ///   - authRevision: the auth revision of the caller's token; 0 without a token.
  ///   - rangeEnd: as in a request: empty for a single key, a zero byte for no upper bound.
  public func check(
    _ right: Right, key: Data, rangeEnd: Data, of name: String, authRevision: UInt64
  ) throws(EtcdError) {
    if !isEnabled { return }
    if authRevision == 0 { throw .userEmpty }
    if authRevision < revision { throw .authOldRevision }
    let name = Name(name)
    guard let user = usersByName[name], let permissions = permissions[name] else { throw .permissionDenied }
    if user.isAdmin { return }
    let keys =
      switch right {
      case .read: permissions.reads
      case .write: permissions.writes
      }
    if !keys.covers(key: key, rangeEnd: rangeEnd) { throw .permissionDenied }
  }

  /// Throws unless a user has the root role (etcd's `IsAdminPermitted`).
  public func checkAdministrator(_ name: String) throws(EtcdError) {
    if !isEnabled { return }
    if name.isEmpty { throw .userEmpty }
    guard let user = user(name) else { throw .userNotFound }
    if !user.isAdmin { throw .permissionDenied }
  }

  /// The hash to compare the password of a login with (etcd's `CheckPassword`).
  public func passwordHash(of name: String) throws(EtcdError) -> Data {
    if !isEnabled { throw .authNotEnabled }
    guard let user = user(name) else { throw .authFailed }
    if user.options.noPassword { throw .passwordForNoPasswordUser }
    return user.password
  }

  /// Throws unless a user whose password was checked may log in (etcd's `Authenticate`).
  public func checkLogin(_ name: String) throws(EtcdError) {
    if !isEnabled { throw .authNotEnabled }
    guard let user = user(name), !user.options.noPassword else { throw .authFailed }
  }

  public func hasRole(_ role: String, user name: String) -> Bool { user(name)?.has(role) ?? false }
}
