import SwiftProtobuf

/// An RPC of etcd with the types of its messages.
///
/// `Request` and `Response` are protobuf messages, but aren't constrained to `Message`. That constraint would cause a
/// runtime conformance lookup on first use, which adds 0.1 ms to every start.
public struct RPC<Request: Sendable, Response: Sendable>: Sendable {
  public let method: EtcdMethod
  public var path: String { method.path }
}

extension RPC where Request: Message, Response: Message {
  fileprivate init(
    _ name: String, _ effect: EtcdMethod.Effect, _ streaming: EtcdMethod.Streaming = .unary, at gatewayPaths: String...
  ) {
    method = EtcdMethod(
      path: "/\(name)", streaming: streaming, effect: effect, request: Request.protoMessageName,
      response: Response.protoMessageName, gatewayPaths: gatewayPaths)
  }
}

/// Everything that client, server, gateway and metrics need to know of each RPC. The gateway's paths are those of
/// etcd's rpc.proto, v3lock.proto and v3election.proto.
public enum RPCs {
  // MARK: KV
  public static let range = RPC<RangeRequest, RangeResponse>("etcdserverpb.KV/Range", .reads, at: "/kv/range")
  public static let rangeStream = RPC<RangeRequest, RangeStreamResponse>(
    "etcdserverpb.KV/RangeStream", .reads, .server)
  public static let put = RPC<PutRequest, PutResponse>("etcdserverpb.KV/Put", .writes, at: "/kv/put")
  public static let deleteRange = RPC<DeleteRangeRequest, DeleteRangeResponse>(
    "etcdserverpb.KV/DeleteRange", .writes, at: "/kv/deleterange")
  public static let txn = RPC<TxnRequest, TxnResponse>("etcdserverpb.KV/Txn", .writes, at: "/kv/txn")
  public static let compact = RPC<CompactionRequest, CompactionResponse>(
    "etcdserverpb.KV/Compact", .writes, at: "/kv/compaction")

  // MARK: Watch
  public static let watch = RPC<WatchRequest, WatchResponse>("etcdserverpb.Watch/Watch", .reads, .both, at: "/watch")

  // MARK: Lease
  public static let leaseGrant = RPC<LeaseGrantRequest, LeaseGrantResponse>(
    "etcdserverpb.Lease/LeaseGrant", .writesIdempotently, at: "/lease/grant")
  public static let leaseRevoke = RPC<LeaseRevokeRequest, LeaseRevokeResponse>(
    "etcdserverpb.Lease/LeaseRevoke", .writesIdempotently, at: "/lease/revoke", "/kv/lease/revoke")
  public static let leaseKeepAlive = RPC<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
    "etcdserverpb.Lease/LeaseKeepAlive", .reads, .both, at: "/lease/keepalive")
  public static let leaseTimeToLive = RPC<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
    "etcdserverpb.Lease/LeaseTimeToLive", .reads, at: "/lease/timetolive", "/kv/lease/timetolive")
  public static let leaseLeases = RPC<LeaseLeasesRequest, LeaseLeasesResponse>(
    "etcdserverpb.Lease/LeaseLeases", .reads, at: "/lease/leases", "/kv/lease/leases")

  // MARK: Cluster
  public static let memberAdd = RPC<MemberAddRequest, MemberAddResponse>(
    "etcdserverpb.Cluster/MemberAdd", .writes, at: "/cluster/member/add")
  public static let memberRemove = RPC<MemberRemoveRequest, MemberRemoveResponse>(
    "etcdserverpb.Cluster/MemberRemove", .writes, at: "/cluster/member/remove")
  public static let memberUpdate = RPC<MemberUpdateRequest, MemberUpdateResponse>(
    "etcdserverpb.Cluster/MemberUpdate", .writes, at: "/cluster/member/update")
  public static let memberList = RPC<MemberListRequest, MemberListResponse>(
    "etcdserverpb.Cluster/MemberList", .reads, at: "/cluster/member/list")
  public static let memberPromote = RPC<MemberPromoteRequest, MemberPromoteResponse>(
    "etcdserverpb.Cluster/MemberPromote", .writes, at: "/cluster/member/promote")

  // MARK: Maintenance
  public static let alarm = RPC<AlarmRequest, AlarmResponse>(
    "etcdserverpb.Maintenance/Alarm", .writesIdempotently, at: "/maintenance/alarm")
  public static let status = RPC<StatusRequest, StatusResponse>(
    "etcdserverpb.Maintenance/Status", .reads, at: "/maintenance/status")
  public static let defragment = RPC<DefragmentRequest, DefragmentResponse>(
    "etcdserverpb.Maintenance/Defragment", .writes, at: "/maintenance/defragment")
  public static let hash = RPC<HashRequest, HashResponse>(
    "etcdserverpb.Maintenance/Hash", .reads, at: "/maintenance/hash")
  // Use etcd 3.6's gateway path, because older releases give HashKV the same path as Hash, which hides it.
  public static let hashKV = RPC<HashKVRequest, HashKVResponse>(
    "etcdserverpb.Maintenance/HashKV", .reads, at: "/maintenance/hashkv")
  public static let snapshot = RPC<SnapshotRequest, SnapshotResponse>(
    "etcdserverpb.Maintenance/Snapshot", .reads, .server, at: "/maintenance/snapshot")
  public static let moveLeader = RPC<MoveLeaderRequest, MoveLeaderResponse>(
    "etcdserverpb.Maintenance/MoveLeader", .writesIdempotently, at: "/maintenance/transfer-leadership")
  public static let downgrade = RPC<DowngradeRequest, DowngradeResponse>(
    "etcdserverpb.Maintenance/Downgrade", .writes, at: "/maintenance/downgrade")

  // MARK: Auth
  public static let authEnable = RPC<AuthEnableRequest, AuthEnableResponse>(
    "etcdserverpb.Auth/AuthEnable", .writes, at: "/auth/enable")
  public static let authDisable = RPC<AuthDisableRequest, AuthDisableResponse>(
    "etcdserverpb.Auth/AuthDisable", .writes, at: "/auth/disable")
  public static let authStatus = RPC<AuthStatusRequest, AuthStatusResponse>(
    "etcdserverpb.Auth/AuthStatus", .reads, at: "/auth/status")
  public static let authenticate = RPC<AuthenticateRequest, AuthenticateResponse>(
    "etcdserverpb.Auth/Authenticate", .reads, at: "/auth/authenticate")
  public static let userAdd = RPC<AuthUserAddRequest, AuthUserAddResponse>(
    "etcdserverpb.Auth/UserAdd", .writes, at: "/auth/user/add")
  public static let userGet = RPC<AuthUserGetRequest, AuthUserGetResponse>(
    "etcdserverpb.Auth/UserGet", .reads, at: "/auth/user/get")
  public static let userList = RPC<AuthUserListRequest, AuthUserListResponse>(
    "etcdserverpb.Auth/UserList", .reads, at: "/auth/user/list")
  public static let userDelete = RPC<AuthUserDeleteRequest, AuthUserDeleteResponse>(
    "etcdserverpb.Auth/UserDelete", .writes, at: "/auth/user/delete")
  public static let userChangePassword = RPC<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
    "etcdserverpb.Auth/UserChangePassword", .writes, at: "/auth/user/changepw")
  public static let userGrantRole = RPC<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(
    "etcdserverpb.Auth/UserGrantRole", .writes, at: "/auth/user/grant")
  public static let userRevokeRole = RPC<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(
    "etcdserverpb.Auth/UserRevokeRole", .writes, at: "/auth/user/revoke")
  public static let roleAdd = RPC<AuthRoleAddRequest, AuthRoleAddResponse>(
    "etcdserverpb.Auth/RoleAdd", .writes, at: "/auth/role/add")
  public static let roleGet = RPC<AuthRoleGetRequest, AuthRoleGetResponse>(
    "etcdserverpb.Auth/RoleGet", .reads, at: "/auth/role/get")
  public static let roleList = RPC<AuthRoleListRequest, AuthRoleListResponse>(
    "etcdserverpb.Auth/RoleList", .reads, at: "/auth/role/list")
  public static let roleDelete = RPC<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(
    "etcdserverpb.Auth/RoleDelete", .writes, at: "/auth/role/delete")
  public static let roleGrantPermission = RPC<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(
    "etcdserverpb.Auth/RoleGrantPermission", .writes, at: "/auth/role/grant")
  public static let roleRevokePermission = RPC<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(
    "etcdserverpb.Auth/RoleRevokePermission", .writes, at: "/auth/role/revoke")

  // MARK: Lock
  public static let lock = RPC<LockRequest, LockResponse>("v3lockpb.Lock/Lock", .writes, at: "/lock/lock")
  public static let unlock = RPC<UnlockRequest, UnlockResponse>("v3lockpb.Lock/Unlock", .writes, at: "/lock/unlock")

  // MARK: Election
  public static let campaign = RPC<CampaignRequest, CampaignResponse>(
    "v3electionpb.Election/Campaign", .writes, at: "/election/campaign")
  public static let proclaim = RPC<ProclaimRequest, ProclaimResponse>(
    "v3electionpb.Election/Proclaim", .writes, at: "/election/proclaim")
  public static let leader = RPC<LeaderRequest, LeaderResponse>(
    "v3electionpb.Election/Leader", .reads, at: "/election/leader")
  public static let observe = RPC<LeaderRequest, LeaderResponse>(
    "v3electionpb.Election/Observe", .reads, .server, at: "/election/observe")
  public static let resign = RPC<ResignRequest, ResignResponse>(
    "v3electionpb.Election/Resign", .writes, at: "/election/resign")

  public static let all: [EtcdMethod] = [
    range.method, rangeStream.method, put.method, deleteRange.method, txn.method, compact.method, watch.method,
    leaseGrant.method, leaseRevoke.method, leaseKeepAlive.method, leaseTimeToLive.method, leaseLeases.method,
    memberAdd.method, memberRemove.method, memberUpdate.method, memberList.method, memberPromote.method,
    alarm.method, status.method, defragment.method, hash.method, hashKV.method, snapshot.method, moveLeader.method,
    downgrade.method, authEnable.method, authDisable.method, authStatus.method, authenticate.method, userAdd.method,
    userGet.method, userList.method, userDelete.method, userChangePassword.method, userGrantRole.method,
    userRevokeRole.method, roleAdd.method, roleGet.method, roleList.method, roleDelete.method,
    roleGrantPermission.method, roleRevokePermission.method, lock.method, unlock.method, campaign.method,
    proclaim.method, leader.method, observe.method, resign.method,
  ]
}
