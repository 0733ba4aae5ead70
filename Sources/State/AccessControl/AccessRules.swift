import EtcdAPI

/// Users, roles and their permissions: the replicated part of authentication (etcd's server/auth/store.go).
///
///     users        alice -> roles reader, writer
///     roles        reader -> READ [app/, app0)     writer -> WRITE app/x
///     permissions  alice -> reads [app/, app0), writes app/x        merged, so that a check needs one search
///
/// Nothing is checked until authentication is enabled. Changes increment the revision, which invalidates older tokens.
public struct AccessRules: Sendable {
  public internal(set) var isEnabled = false
  /// etcd's auth revision. It is 1 in a new cluster.
  public internal(set) var revision: UInt64 = 1
  var usersByName: [Name: AuthUser] = [:]
  var rolesByName: [Name: AuthRole] = [:]
  /// The combined permissions of each user's roles.
  var permissions: [Name: Permissions] = [:]

  /// The name of the user that must exist to enable authentication, and of the role that permits everything.
  static let root = "root"

  /// Rejects a name longer than bbolt's maximum key size, because names are keys in the backend file.
  static func checkLength(of name: String) throws(EtcdError) {
    if name.utf8.count > 32_768 { throw EtcdError(.invalidArgument, "a name can have at most 32768 bytes") }
  }

  public init() {}

  /// Creates the rules from a checkpoint.
  public init(isEnabled: Bool, revision: UInt64, users: [AuthUser], roles: [AuthRole]) {
    self.isEnabled = isEnabled
    self.revision = max(revision, 1)
    for role in roles { rolesByName[role.key] = role }
    for user in users {
      usersByName[user.key] = user
      permissions[user.key] = Permissions(of: user, roles: rolesByName)
    }
  }

  public var users: [AuthUser] { usersByName.sorted { $0.key < $1.key }.map(\.value) }
  public var roles: [AuthRole] { rolesByName.sorted { $0.key < $1.key }.map(\.value) }

  public func user(_ name: String) -> AuthUser? { usersByName[Name(name)] }
  public func role(_ name: String) -> AuthRole? { rolesByName[Name(name)] }

  // MARK: Enabling

  /// Enables authentication. Doing it twice succeeds and changes nothing.
  public mutating func enable() throws(EtcdError) {
    if isEnabled { return }
    guard let root = user(Self.root) else { throw .rootUserNotExist }
    if !root.isAdmin { throw .rootRoleNotExist }
    isEnabled = true
  }

  public mutating func disable() {
    if !isEnabled { return }
    isEnabled = false
    revision += 1
  }
}

/// The key ranges that a user may read and write.
struct Permissions: Sendable {
  var reads: KeyIntervals
  var writes: KeyIntervals

  init(of user: AuthUser, roles: [Name: AuthRole]) {
    let granted = user.roles.compactMap { roles[Name($0)] }.flatMap(\.keyPermission)
    func ranges(_ types: Set<AuthPermission.TypeEnum>) -> KeyIntervals {
      KeyIntervals(granted.filter { types.contains($0.permType) }.map { ($0.key, $0.rangeEnd) })
    }
    reads = ranges([.read, .readwrite])
    writes = ranges([.write, .readwrite])
  }

  mutating func add(_ permission: AuthPermission) {
    switch permission.permType {
    case .read: reads.insert(key: permission.key, rangeEnd: permission.rangeEnd)
    case .write: writes.insert(key: permission.key, rangeEnd: permission.rangeEnd)
    case .readwrite:
      reads.insert(key: permission.key, rangeEnd: permission.rangeEnd)
      writes.insert(key: permission.key, rangeEnd: permission.rangeEnd)
    case .UNRECOGNIZED: break
    }
  }
}

extension AuthUser {
  var key: Name { Name(String(decoding: name, as: UTF8.self)) }
  var isAdmin: Bool { roles.contains(AccessRules.root) }
}

extension AuthRole {
  var key: Name { Name(String(decoding: name, as: UTF8.self)) }
}
