import Essentials
import AccessControl
import EtcdAPI

extension ClusterState {
  /// Applies a command that changes users or roles.
  mutating func changeAccess(_ command: LogCommand) throws(EtcdError) {
    switch command {
    case .authEnable: try access.enable()
    case .authDisable: access.disable()
    case .userAdd(let request):
      // If the request has no options, this stores the default ones, as etcd does.
      try access.addUser(
        request.name, passwordHash: try passwordHash(request.hashedPassword), options: request.options)
    case .userDelete(let request): try access.deleteUser(request.name)
    case .userChangePassword(let request):
      try access.changePassword(of: request.name, hash: try passwordHash(request.hashedPassword))
    case .userGrantRole(let request): try access.grantRole(request.role, to: request.user)
    case .userRevokeRole(let request): try access.revokeRole(request.role, from: request.name)
    case .roleAdd(let request): try access.addRole(request.name)
    case .roleDelete(let request): try access.deleteRole(request.role)
    case .roleGrantPermission(let request):
      if !request.hasPerm { throw .permissionNotGiven }
      try access.grantPermission(request.perm, to: request.name)
    case .roleRevokePermission(let request):
      try access.revokePermission(key: request.key, rangeEnd: request.rangeEnd, from: request.role)
    case .put, .deleteRange, .txn, .compaction, .leaseGrant, .leaseRevoke, .leaseCheckpoint, .alarm, .clusterVersion,
      .memberAttributes, .membership, .authenticate:
      preconditionFailure("\(command) doesn't change users or roles")
    }
  }

  /// Completes the login of a user whose password was checked.
  func authenticate(_ request: InternalAuthenticateRequest) throws(EtcdError) -> AuthenticateResponse {
    try access.checkLogin(request.name)
    var response = AuthenticateResponse()
    response.token = request.simpleToken
    return response
  }

  /// Decodes a base64-encoded hash. Invalid text gets the same error as in etcd, despite that error's name.
  private func passwordHash(_ text: String) throws(EtcdError) -> Data {
    guard let hash = Data(base64Encoded: text) else { throw .passwordForNoPasswordUser }
    return hash
  }

  // MARK: Queries

  public func userGet(_ request: AuthUserGetRequest, by caller: Caller) throws(EtcdError) -> AuthUserGetResponse {
    // Users may read their own entry.
    if request.name != caller.name { try checkAdministrator(caller) }
    guard let user = access.user(request.name) else { throw .userNotFound }
    var response = AuthUserGetResponse()
    response.roles = user.roles
    return response
  }

  public func userList(by caller: Caller) throws(EtcdError) -> AuthUserListResponse {
    try checkAdministrator(caller)
    var response = AuthUserListResponse()
    response.users = access.users.map { String(decoding: $0.name, as: UTF8.self) }
    return response
  }

  public func roleGet(_ request: AuthRoleGetRequest, by caller: Caller) throws(EtcdError) -> AuthRoleGetResponse {
    // Users may read their own roles.
    if !access.hasRole(request.role, user: caller.name) { try checkAdministrator(caller) }
    guard let role = access.role(request.role) else { throw .roleNotFound }
    var response = AuthRoleGetResponse()
    response.perm = role.keyPermission
    return response
  }

  public func roleList(by caller: Caller) throws(EtcdError) -> AuthRoleListResponse {
    try checkAdministrator(caller)
    var response = AuthRoleListResponse()
    response.roles = access.roles.map { String(decoding: $0.name, as: UTF8.self) }
    return response
  }

  /// Reports whether authentication is enabled. As in etcd, only administrators may ask before cluster version 3.7.
  public func authStatus(by caller: Caller) throws(EtcdError) -> AuthStatusResponse {
    let clusterVersion = MinorVersion(membership.clusterVersion) ?? .etcd35
    if clusterVersion < .etcd37 { try checkAdministrator(caller) }
    var response = AuthStatusResponse()
    response.enabled = access.isEnabled
    response.authRevision = access.revision
    return response
  }
}

extension LogCommand {
  /// Whether the command has a plain-text password, as in logs of etcd before 3.5.
  public var hasPlaintextPassword: Bool {
    switch self {
    case .userAdd(let request): !request.password.isEmpty && request.hashedPassword.isEmpty
    case .userChangePassword(let request): !request.password.isEmpty && request.hashedPassword.isEmpty
    default: false
    }
  }

  /// Replaces the command's password, if any, by a hash, because the log and the state store only hashes.
  /// - Parameter hash: computes the bcrypt hash of a password, which is slow.
  public func hashingPassword(_ hash: (String) throws(EtcdError) -> [UInt8]) throws(EtcdError) -> LogCommand {
    switch self {
    case .userAdd(var request):
      if !request.options.noPassword { request.hashedPassword = Data(try hash(request.password)).base64EncodedString() }
      request.password = ""
      return .userAdd(request)
    case .userChangePassword(var request):
      if request.password.isEmpty { return self }
      request.hashedPassword = Data(try hash(request.password)).base64EncodedString()
      request.password = ""
      return .userChangePassword(request)
    default: return self
    }
  }
}
