import Essentials
import EtcdAPI

extension AccessRules {
  public mutating func addRole(_ name: String) throws(EtcdError) {
    if name.isEmpty { throw .roleEmpty }
    try Self.checkLength(of: name)
    if role(name) != nil { throw .roleAlreadyExists }
    var role = AuthRole()
    role.name = Data(name.utf8)
    put(role)
  }

  /// Deletes a role and revokes it from its users.
  public mutating func deleteRole(_ name: String) throws(EtcdError) {
    if isEnabled && name == Self.root { throw .invalidAuthManagement }
    guard let role = role(name) else { throw .roleNotFound }
    rolesByName[role.key] = nil
    for (key, var user) in usersByName where user.has(name) {
      user.remove(name)
      usersByName[key] = user
      permissions[key] = Permissions(of: user, roles: rolesByName)
    }
    revision += 1
  }

  /// Grants a permission, replacing one with the same range.
  public mutating func grantPermission(_ permission: AuthPermission, to name: String) throws(EtcdError) {
    if !permission.isValidRange { throw .invalidAuthManagement }
    let role = Name(name)
    if rolesByName[role] == nil { throw .roleNotFound }
    if let index = rolesByName[role]!.index(replacedBy: permission) {
      rolesByName[role]!.keyPermission[index].permType = permission.permType
      return put(rolesByName[role]!)
    }
    var granted = AuthPermission()
    granted.key = permission.key
    granted.rangeEnd = permission.rangeEnd
    granted.permType = permission.permType
    rolesByName[role]!.keyPermission.insertLikeGo(granted) { $0.key.lexicographicallyPrecedes($1.key) }
    // Update the merged permissions incrementally. Rebuilding them for each of thousands of grants would take minutes.
    for (key, user) in usersByName where user.has(name) { permissions[key]!.add(granted) }
    revision += 1
  }

  public mutating func revokePermission(key: Data, rangeEnd: Data, from name: String) throws(EtcdError) {
    guard var role = role(name) else { throw .roleNotFound }
    let count = role.keyPermission.count
    role.keyPermission.removeAll { $0.hasSameRange(key: key, rangeEnd: rangeEnd) }
    if role.keyPermission.count == count { throw .permissionNotGranted }
    put(role)
  }

  private mutating func put(_ role: AuthRole) {
    rolesByName[role.key] = role
    for (key, user) in usersByName where user.has(role.key.text) {
      permissions[key] = Permissions(of: user, roles: rolesByName)
    }
    revision += 1
  }
}

extension AuthRole {
  /// The index of the permission that a grant replaces, or nil if the grant adds a new one. Like etcd, this checks only
  /// the first permission with the same key, so permissions must be kept in exactly etcd's order.
  fileprivate func index(replacedBy permission: AuthPermission) -> Int? {
    let first = keyPermission.leadingCount { $0.key.lexicographicallyPrecedes(permission.key) }
    guard first < keyPermission.count else { return nil }
    return keyPermission[first].hasSameRange(key: permission.key, rangeEnd: permission.rangeEnd) ? first : nil
  }
}

extension AuthPermission {
  fileprivate func hasSameRange(key: Data, rangeEnd: Data) -> Bool { self.key == key && self.rangeEnd == rangeEnd }

  /// Whether the range is a single key, has no upper bound, or ends after its start.
  fileprivate var isValidRange: Bool {
    if key.isEmpty { return false }
    return rangeEnd.isEmpty || rangeEnd == Data([0]) || key.lexicographicallyPrecedes(rangeEnd)
  }
}
