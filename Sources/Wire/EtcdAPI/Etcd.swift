import SwiftProtobuf

/// The interface that the shell uses to talk to etcd, remote or in-process.
///
/// Requests and responses are etcd's own messages. Every failure is an ``EtcdError`` with etcd's code and text.
/// Cancelling the task stops the call, which then throws the code `cancelled`.
public protocol Etcd: Sendable {
  /// The values that `at endpoint:` accepts, as the user wrote them. An embedded node has one, which isn't a URL.
  var endpoints: [String] { get }

  /// Makes a unary call.
  /// - Parameter endpoint: the endpoint to call; nil for any that can answer.
  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response

  /// Makes a put. This is a separate requirement so that an in-process node can bypass the generic ``call(_:_:at:)``,
  /// which accounts for a tenth of the time of an in-memory put.
  func put(_ request: PutRequest) async throws(EtcdError) -> PutResponse

  /// Opens a watch. The first response has `created` set; if the watch is refused, this throws.
  ///
  /// After a lost connection, a remote watch resumes right after the last revision it delivered, without another
  /// `created`. If that revision has been compacted, its last response has `canceled` and `compactRevision` set. If the
  /// cluster was wiped or restored, it continues after a response with ``WatchResponse/startsNewHistory`` set.
  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream

  /// Renews a lease once. For a missing lease the response has a TTL of 0, as in etcd.
  func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse

  /// Streams the backend file in chunks, followed by its SHA-256, as etcd does.
  func snapshot(_ request: SnapshotRequest, at endpoint: String) async throws(EtcdError)
    -> ResponseStream<SnapshotResponse>

  /// Reads a range with etcd 3.7's RangeStream, so that the result doesn't have to fit in one message.
  func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse

  /// Ends every stream and connection. Calls made afterwards throw.
  func close() async
}

/// The timeout for the current task's unary calls. If `current` is nil, the client's own timeout applies.
public enum CommandTimeout {
  @TaskLocal public static var current: Duration?
  /// Whether the timeout is extended while the request is still being uploaded.
  @TaskLocal public static var excludesUpload = false

  /// As good as no limit: 68 years.
  public static let unlimited = Duration.seconds(Int64(Int32.max))
}

/// An optional byte limit for each range response in the current task, since etcd can limit only the number of keys. A
/// remote client rejects a larger response as soon as it has read the message length.
public enum ResponseLimit {
  @TaskLocal public static var bytes: Int?
}

extension Etcd {
  public func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request
  ) async throws(EtcdError) -> Response {
    try await call(rpc, request, at: nil)
  }

  // MARK: KV

  /// The default is an ordinary range read, which suits in-process nodes because they have no message size limit.
  public func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    try await range(request)
  }

  public func range(_ request: RangeRequest, at endpoint: String? = nil) async throws(EtcdError) -> RangeResponse {
    try await call(RPCs.range, request, at: endpoint)
  }

  public func put(_ request: PutRequest) async throws(EtcdError) -> PutResponse {
    try await call(RPCs.put, request)
  }

  public func deleteRange(_ request: DeleteRangeRequest) async throws(EtcdError) -> DeleteRangeResponse {
    try await call(RPCs.deleteRange, request)
  }

  public func txn(_ request: TxnRequest) async throws(EtcdError) -> TxnResponse {
    try await call(RPCs.txn, request)
  }

  public func compact(_ request: CompactionRequest) async throws(EtcdError) -> CompactionResponse {
    try await call(RPCs.compact, request)
  }

  // MARK: Lease

  public func leaseGrant(_ request: LeaseGrantRequest) async throws(EtcdError) -> LeaseGrantResponse {
    try await call(RPCs.leaseGrant, request)
  }

  public func leaseRevoke(_ request: LeaseRevokeRequest) async throws(EtcdError) -> LeaseRevokeResponse {
    try await call(RPCs.leaseRevoke, request)
  }

  public func leaseTimeToLive(_ request: LeaseTimeToLiveRequest) async throws(EtcdError) -> LeaseTimeToLiveResponse {
    try await call(RPCs.leaseTimeToLive, request)
  }

  public func leaseLeases(_ request: LeaseLeasesRequest) async throws(EtcdError) -> LeaseLeasesResponse {
    try await call(RPCs.leaseLeases, request)
  }

  // MARK: Cluster

  public func memberList(_ request: MemberListRequest) async throws(EtcdError) -> MemberListResponse {
    try await call(RPCs.memberList, request)
  }

  public func memberAdd(_ request: MemberAddRequest) async throws(EtcdError) -> MemberAddResponse {
    try await call(RPCs.memberAdd, request)
  }

  public func memberRemove(_ request: MemberRemoveRequest) async throws(EtcdError) -> MemberRemoveResponse {
    try await call(RPCs.memberRemove, request)
  }

  public func memberUpdate(_ request: MemberUpdateRequest) async throws(EtcdError) -> MemberUpdateResponse {
    try await call(RPCs.memberUpdate, request)
  }

  public func memberPromote(_ request: MemberPromoteRequest) async throws(EtcdError) -> MemberPromoteResponse {
    try await call(RPCs.memberPromote, request)
  }

  // MARK: Auth

  public func authEnable(_ request: AuthEnableRequest) async throws(EtcdError) -> AuthEnableResponse {
    try await call(RPCs.authEnable, request)
  }

  public func authDisable(_ request: AuthDisableRequest) async throws(EtcdError) -> AuthDisableResponse {
    try await call(RPCs.authDisable, request)
  }

  public func authStatus(_ request: AuthStatusRequest) async throws(EtcdError) -> AuthStatusResponse {
    try await call(RPCs.authStatus, request)
  }

  public func userAdd(_ request: AuthUserAddRequest) async throws(EtcdError) -> AuthUserAddResponse {
    try await call(RPCs.userAdd, request)
  }

  public func userGet(_ request: AuthUserGetRequest) async throws(EtcdError) -> AuthUserGetResponse {
    try await call(RPCs.userGet, request)
  }

  public func userList(_ request: AuthUserListRequest) async throws(EtcdError) -> AuthUserListResponse {
    try await call(RPCs.userList, request)
  }

  public func userDelete(_ request: AuthUserDeleteRequest) async throws(EtcdError) -> AuthUserDeleteResponse {
    try await call(RPCs.userDelete, request)
  }

  public func userChangePassword(_ request: AuthUserChangePasswordRequest) async throws(EtcdError)
    -> AuthUserChangePasswordResponse
  {
    try await call(RPCs.userChangePassword, request)
  }

  public func userGrantRole(_ request: AuthUserGrantRoleRequest) async throws(EtcdError) -> AuthUserGrantRoleResponse {
    try await call(RPCs.userGrantRole, request)
  }

  public func userRevokeRole(_ request: AuthUserRevokeRoleRequest) async throws(EtcdError) -> AuthUserRevokeRoleResponse
  {
    try await call(RPCs.userRevokeRole, request)
  }

  public func roleAdd(_ request: AuthRoleAddRequest) async throws(EtcdError) -> AuthRoleAddResponse {
    try await call(RPCs.roleAdd, request)
  }

  public func roleGet(_ request: AuthRoleGetRequest) async throws(EtcdError) -> AuthRoleGetResponse {
    try await call(RPCs.roleGet, request)
  }

  public func roleList(_ request: AuthRoleListRequest) async throws(EtcdError) -> AuthRoleListResponse {
    try await call(RPCs.roleList, request)
  }

  public func roleDelete(_ request: AuthRoleDeleteRequest) async throws(EtcdError) -> AuthRoleDeleteResponse {
    try await call(RPCs.roleDelete, request)
  }

  public func roleGrantPermission(_ request: AuthRoleGrantPermissionRequest) async throws(EtcdError)
    -> AuthRoleGrantPermissionResponse
  {
    try await call(RPCs.roleGrantPermission, request)
  }

  public func roleRevokePermission(_ request: AuthRoleRevokePermissionRequest) async throws(EtcdError)
    -> AuthRoleRevokePermissionResponse
  {
    try await call(RPCs.roleRevokePermission, request)
  }

  // MARK: Maintenance. Calls with an endpoint go to that member only.

  public func alarm(_ request: AlarmRequest) async throws(EtcdError) -> AlarmResponse {
    try await call(RPCs.alarm, request)
  }

  public func status(_ request: StatusRequest, at endpoint: String) async throws(EtcdError) -> StatusResponse {
    try await call(RPCs.status, request, at: endpoint)
  }

  public func defragment(_ request: DefragmentRequest, at endpoint: String) async throws(EtcdError)
    -> DefragmentResponse
  {
    try await call(RPCs.defragment, request, at: endpoint)
  }

  public func hashKV(_ request: HashKVRequest, at endpoint: String) async throws(EtcdError) -> HashKVResponse {
    try await call(RPCs.hashKV, request, at: endpoint)
  }

  public func moveLeader(_ request: MoveLeaderRequest) async throws(EtcdError) -> MoveLeaderResponse {
    try await call(RPCs.moveLeader, request)
  }

  public func downgrade(_ request: DowngradeRequest) async throws(EtcdError) -> DowngradeResponse {
    try await call(RPCs.downgrade, request)
  }
}
