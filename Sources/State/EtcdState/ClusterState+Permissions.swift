import Essentials
import AccessControl
import EtcdAPI

// Permission checks, in etcd's order (server/etcdserver/apply_auth.go and v3_server.go of 3.5):
//
//     before the log    calls that need a user or an administrator, ``admit(_:by:)``
//     while applying    keys, and changes of users and roles; every member decides the same
//     while reading     keys

extension ClusterState {
  // MARK: Before proposing

  /// Checks the caller's permission before a command is proposed, for the checks that etcd doesn't make when applying.
  public func admit(_ command: LogCommand, by caller: Caller) throws(EtcdError) {
    switch command {
    case .compaction: try checkAdministrator(caller)
    case .leaseGrant, .leaseRevoke: try checkIdentified(caller)
    case .alarm(let request):
      if request.action == .get { try checkIdentified(caller) } else { try checkAdministrator(caller) }
    default: break
    }
  }

  /// Requires an authenticated user, as for lists of members, alarms and leases, and for the node's status.
  public func checkIdentified(_ caller: Caller) throws(EtcdError) {
    if access.isEnabled && caller == .anonymous { throw .userEmpty }
  }

  /// Requires an administrator, as for changes of the cluster, users or roles.
  public func checkAdministrator(_ caller: Caller) throws(EtcdError) {
    switch caller {
    case .root: break
    case .anonymous, .user: try access.checkAdministrator(caller.name)
    }
  }

  /// Requires an administrator for defragmentation, hashes and snapshots. As in etcd, the errors' code is `unknown`.
  public func checkMaintenance(_ caller: Caller) throws(EtcdError) {
    do throws(EtcdError) {
      try checkAdministrator(caller)
    } catch {
      switch error {
      case .userEmpty: throw .maintenanceUserEmpty
      case .userNotFound: throw EtcdError(.unknown, "auth: user not found")
      default: throw .maintenanceDenied
      }
    }
  }

  // MARK: Reading

  /// Performs a range read if the caller may read the range.
  public func find(_ request: RangeRequest, by caller: Caller, countsRest: Bool = true) throws(EtcdError) -> FoundKeys {
    try check(.read, request.key, request.rangeEnd, of: caller)
    try checkAuthRevision(of: caller)
    return try find(request, countsRest: countsRest)
  }

  /// Performs a read-only transaction without changing the state.
  public func readOnlyTxn(_ request: TxnRequest, by caller: Caller) throws(EtcdError) -> TxnResponse {
    try check(request, of: caller)
    try checkAuthRevision(of: caller)
    return try readOnlyTxn(request)
  }

  /// Requires permission to read the watched range. The permission isn't checked again for later events.
  public func checkRead(_ request: WatchCreateRequest, by caller: Caller) throws(EtcdError) {
    // etcd treats an empty key as the smallest key.
    try check(.read, request.key.isEmpty ? Data([0]) : request.key, request.rangeEnd, of: caller)
  }

  /// Requires permission to write the lease's keys, because renewing the lease keeps those keys alive.
  public func checkLeaseRenewal(_ id: Int64, by caller: Caller) throws(EtcdError) {
    try checkIdentified(caller)
    try checkKeys(ofLease: id, .write, by: caller)
  }

  public func checkTimeToLive(_ request: LeaseTimeToLiveRequest, by caller: Caller) throws(EtcdError) {
    try checkIdentified(caller)
    if request.keys { try checkKeys(ofLease: request.id, .read, by: caller) }
  }

  /// Requires permission to read the keys of all leases.
  public func checkLeaseList(by caller: Caller) throws(EtcdError) {
    try checkIdentified(caller)
    for id in leases.ids { try checkKeys(ofLease: id, .read, by: caller) }
  }

  // MARK: Applying

  /// Checks what every member checks when it applies the command.
  public func checkPermission(for command: LogCommand, of caller: Caller) throws(EtcdError) {
    if !access.isEnabled || caller == .root { return }
    switch command {
    case .put(let request): try check(request, of: caller)
    case .deleteRange(let request):
      try check(.write, request.key, request.rangeEnd, of: caller)
      if request.prevKv { try check(.read, request.key, request.rangeEnd, of: caller) }
    case .txn(let request): try check(request, of: caller)
    case .leaseRevoke(let request): try checkKeys(ofLease: request.id, .write, by: caller)
    case .authEnable, .authDisable, .userAdd, .userDelete, .userChangePassword, .userGrantRole, .userRevokeRole,
      .roleAdd, .roleDelete, .roleGrantPermission, .roleRevokePermission:
      try checkAdministrator(caller)
    case .compaction, .leaseGrant, .leaseCheckpoint, .alarm, .clusterVersion, .memberAttributes, .membership,
      .authenticate:
      break
    }
  }

  private func check(_ request: PutRequest, of caller: Caller) throws(EtcdError) {
    try check(.write, request.key, of: caller)
    // Attaching a key to a lease needs the same permission as revoking the lease: to write all of its keys.
    try checkKeys(ofLease: request.lease, .write, by: caller)
    if request.prevKv { try check(.read, request.key, of: caller) }
  }

  /// Requires permission for the operations of both branches, whichever is taken.
  private func check(_ request: TxnRequest, of caller: Caller) throws(EtcdError) {
    if !access.isEnabled { return }
    for compare in request.compare { try check(.read, compare.key, compare.rangeEnd, of: caller) }
    for operation in request.success + request.failure {
      switch operation.request {
      case .requestRange(let range): try check(.read, range.key, range.rangeEnd, of: caller)
      case .requestPut(let put): try check(put, of: caller)
      case .requestDeleteRange(let delete):
        if delete.prevKv { try check(.read, delete.key, delete.rangeEnd, of: caller) }
        try check(.write, delete.key, delete.rangeEnd, of: caller)
      case .requestTxn(let nested): try check(nested, of: caller)
      case nil: break
      }
    }
  }

  // MARK: Helpers

  private func check(
    _ right: AccessRules.Right, _ key: Data, _ rangeEnd: Data = Data(), of caller: Caller
  ) throws(EtcdError) {
    if !access.isEnabled { return }
    switch caller {
    case .root: break
    case .anonymous: throw .userEmpty
    case .user(let name, let revision):
      try access.check(right, key: key, rangeEnd: rangeEnd, of: name, authRevision: revision)
    }
  }

  private func checkKeys(ofLease id: Int64, _ right: AccessRules.Right, by caller: Caller) throws(EtcdError) {
    if !access.isEnabled || id == 0 { return }
    // Skip the per-key checks for administrators, who must pass even with a token of an old auth revision.
    if (try? checkAdministrator(caller)) != nil { return }
    for record in store.records(of: id) { try check(right, record.withKey { Data($0) }, of: caller) }
  }

  /// Refuses a token of an older auth revision, and also one of a newer revision, which means this member is behind.
  private func checkAuthRevision(of caller: Caller) throws(EtcdError) {
    if case .user(_, let revision) = caller, access.isEnabled, revision != access.revision { throw .authOldRevision }
  }
}
