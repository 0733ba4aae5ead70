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
    // Merging all of the role's permissions again for each new one would take minutes if there are thousands.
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
  /// etcd looks for the same range only at the first permission with that key; otherwise it adds another entry. So the
  /// order of permissions with the same key decides what a grant does, and must be etcd's.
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
