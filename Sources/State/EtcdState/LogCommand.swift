import Essentials
import EtcdAPI

/// A request as it is stored in the log and applied by every member. The enum is indirect to make copies cheap.
public indirect enum LogCommand: Sendable {
  case put(PutRequest)
  case deleteRange(DeleteRangeRequest)
  case txn(TxnRequest)
  case compaction(CompactionRequest)
  case leaseGrant(LeaseGrantRequest)
  case leaseRevoke(LeaseRevokeRequest)
  case leaseCheckpoint(LeaseCheckpointRequest)
  case alarm(AlarmRequest)
  case clusterVersion(MembershipClusterVersionSetRequest)
  case memberAttributes(MembershipClusterMemberAttrSetRequest)
  /// A membership change. It has its own log entry type, because Raft must also apply it.
  case membership(RaftConfChange)

  case authEnable
  case authDisable
  /// A login whose password was checked.
  case authenticate(InternalAuthenticateRequest)
  /// The password is already hashed; see ``hashingPassword(_:)``.
  case userAdd(AuthUserAddRequest)
  case userDelete(AuthUserDeleteRequest)
  /// The password is already hashed.
  case userChangePassword(AuthUserChangePasswordRequest)
  case userGrantRole(AuthUserGrantRoleRequest)
  case userRevokeRole(AuthUserRevokeRoleRequest)
  case roleAdd(AuthRoleAddRequest)
  case roleDelete(AuthRoleDeleteRequest)
  case roleGrantPermission(AuthRoleGrantPermissionRequest)
  case roleRevokePermission(AuthRoleRevokePermissionRequest)

  /// The command in a log entry's request. Returns nil for a request that doesn't change the state, such as a read or
  /// the announcement of a downgrade. (The cluster version is lowered by a separate entry.)
  public static func of(_ request: InternalRaftRequest) -> LogCommand? {
    if request.hasPut { return .put(request.put) }
    if request.hasTxn { return .txn(request.txn) }
    if request.hasDeleteRange { return .deleteRange(request.deleteRange) }
    if request.hasCompaction { return .compaction(request.compaction) }
    if request.hasLeaseGrant { return .leaseGrant(request.leaseGrant) }
    if request.hasLeaseRevoke { return .leaseRevoke(request.leaseRevoke) }
    if request.hasLeaseCheckpoint { return .leaseCheckpoint(request.leaseCheckpoint) }
    if request.hasAlarm { return .alarm(request.alarm) }
    if request.hasClusterVersionSet { return .clusterVersion(request.clusterVersionSet) }
    if request.hasClusterMemberAttrSet { return .memberAttributes(request.clusterMemberAttrSet) }
    return accessCommand(request)
  }

  private static func accessCommand(_ request: InternalRaftRequest) -> LogCommand? {
    if request.hasAuthenticate { return .authenticate(request.authenticate) }
    if request.hasAuthEnable { return .authEnable }
    if request.hasAuthDisable { return .authDisable }
    if request.hasAuthUserAdd { return .userAdd(request.authUserAdd) }
    if request.hasAuthUserDelete { return .userDelete(request.authUserDelete) }
    if request.hasAuthUserChangePassword { return .userChangePassword(request.authUserChangePassword) }
    if request.hasAuthUserGrantRole { return .userGrantRole(request.authUserGrantRole) }
    if request.hasAuthUserRevokeRole { return .userRevokeRole(request.authUserRevokeRole) }
    if request.hasAuthRoleAdd { return .roleAdd(request.authRoleAdd) }
    if request.hasAuthRoleDelete { return .roleDelete(request.authRoleDelete) }
    if request.hasAuthRoleGrantPermission { return .roleGrantPermission(request.authRoleGrantPermission) }
    if request.hasAuthRoleRevokePermission { return .roleRevokePermission(request.authRoleRevokePermission) }
    return nil
  }

  /// The log entry for the command, without index and term.
  ///
  /// - Parameters:
  ///   - id: the unique request ID.
  ///   - mayHaveEtcd34: whether a member of the cluster may run etcd 3.4. Evaluated only for commands that etcd 3.4
  ///     needs as a ``V2Request``.
  public func entry(id: UInt64, by caller: Caller, mayHaveEtcd34: @autoclosure () -> Bool) throws -> RaftEntry {
    var entry = RaftEntry()
    if case .membership(var change) = self {
      change.id = id
      entry.type = .entryConfChange
      entry.data = try change.serializedBytes()
    } else if let request = V2Request(self, id: id), mayHaveEtcd34() {
      entry.data = request.bytes
    } else {
      entry.data = MessageEncoder.withBytes(
        of: { encoder in encodeRequest(id: id, by: caller, to: &encoder) }, { bytes in Data(bytes) })
    }
    return entry
  }

  /// Encodes ``request(id:by:)``. Frequent commands are written directly with their `InternalRaftRequest` field
  /// numbers, because encoding that large message takes ten times as long.
  private func encodeRequest(id: UInt64, by caller: Caller, to encoder: inout MessageEncoder) {
    switch self {
    case .put(let put): encoder.append(put, asField: 4)
    case .deleteRange(let deleteRange): encoder.append(deleteRange, asField: 5)
    case .txn(let txn): encoder.append(txn, asField: 6)
    case .leaseGrant(let grant): encoder.append(grant, asField: 8)
    case .leaseRevoke(let revoke): encoder.append(revoke, asField: 9)
    default: return encoder.append(request(id: id, by: caller))
    }
    var header = RequestHeader()
    header.id = id
    caller.fill(&header)
    encoder.append(header, asField: 100)
  }

  /// The request to store in a log entry of type `entryNormal`. As in etcd, the request's header carries the ID.
  public func request(id: UInt64, by caller: Caller) -> InternalRaftRequest {
    var request = InternalRaftRequest()
    request.header.id = id
    caller.fill(&request.header)
    switch self {
    case .put(let put): request.put = put
    case .deleteRange(let deleteRange): request.deleteRange = deleteRange
    case .txn(let txn): request.txn = txn
    case .compaction(let compaction): request.compaction = compaction
    case .leaseGrant(let grant): request.leaseGrant = grant
    case .leaseRevoke(let revoke): request.leaseRevoke = revoke
    case .leaseCheckpoint(let checkpoint): request.leaseCheckpoint = checkpoint
    case .alarm(let alarm): request.alarm = alarm
    case .clusterVersion(let version): request.clusterVersionSet = version
    case .memberAttributes(let attributes): request.clusterMemberAttrSet = attributes
    case .membership: preconditionFailure("membership changes have their own entry type")
    case .authEnable: request.authEnable = AuthEnableRequest()
    case .authDisable: request.authDisable = AuthDisableRequest()
    case .authenticate(let login): request.authenticate = login
    case .userAdd(let user): request.authUserAdd = user
    case .userDelete(let user): request.authUserDelete = user
    case .userChangePassword(let change): request.authUserChangePassword = change
    case .userGrantRole(let grant): request.authUserGrantRole = grant
    case .userRevokeRole(let revocation): request.authUserRevokeRole = revocation
    case .roleAdd(let role): request.authRoleAdd = role
    case .roleDelete(let role): request.authRoleDelete = role
    case .roleGrantPermission(let grant): request.authRoleGrantPermission = grant
    case .roleRevokePermission(let revocation): request.authRoleRevokePermission = revocation
    }
    return request
  }
}

/// The response to a command. Its header has only the revision; the node adds the rest.
public indirect enum ApplyResult: Sendable {
  case put(PutResponse)
  case deleteRange(DeleteRangeResponse)
  case txn(TxnResponse)
  case compaction(CompactionResponse)
  case leaseGrant(LeaseGrantResponse)
  case leaseRevoke(LeaseRevokeResponse)
  case alarm(AlarmResponse)
  /// A successful login. The response holds the request's `simpleToken`, from which the node makes the final token.
  case authenticate(AuthenticateResponse)
  /// The response has only a header.
  case acknowledged
  /// The members after the change.
  case members([Member])
  /// Lease checkpoints and published attributes have no response.
  case none
}
