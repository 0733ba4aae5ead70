import Essentials
import AccessControl
import EtcdAPI
import MVCC

/// The replicated state of a cluster: keys, leases, alarms, members, users and roles. Every member computes it from the
/// same log.
///
///     command --apply--> result or etcd's error, and the changes to report to watches
///
/// A value without clock, randomness or I/O: a copy is a snapshot, and equal logs give equal states.
public struct ClusterState: Sendable {
  public internal(set) var store = Store()
  public internal(set) var leases: LeaseBook
  public internal(set) var alarms = AlarmSet()
  public var membership = Membership()
  public internal(set) var access = AccessRules()
  /// etcd's `--max-learners`. All members need the same value, because it decides whether a log entry is refused.
  public var maxLearners = 1

  /// - Parameter minimumLeaseTimeToLive: in seconds; 2 with etcd's default timing.
  public init(minimumLeaseTimeToLive: Int64 = 2) {
    leases = LeaseBook(minimumTimeToLive: minimumLeaseTimeToLive)
  }

  /// Creates a state from a checkpoint.
  public init(store: Store, leases: LeaseBook, alarms: AlarmSet, membership: Membership, access: AccessRules) {
    self.store = store
    self.leases = leases
    self.alarms = alarms
    self.membership = membership
    self.access = access
  }

  /// The minimum TTL in seconds. A grant with a shorter TTL gets this one.
  public var minimumLeaseTimeToLive: Int64 {
    get { leases.minimumTimeToLive }
    set { leases.minimumTimeToLive = newValue }
  }

  /// Whether compacted records are still in memory.
  public var needsSweep: Bool { store.needsSweep }

  /// Frees some of the compacted records, which changes no response. See ``Store/sweep(visiting:)``.
  public mutating func sweep(visiting limit: Int) -> [Record] { store.sweep(visiting: limit) }

  /// See ``Store/cancelCompactions(after:)``.
  public mutating func cancelCompactions(after revision: Int64) { store.cancelCompactions(after: revision) }

  /// The keys attached to a lease, ascending.
  public func keys(of lease: Int64) -> [Data] { store.records(of: lease).map { $0.withKey { Data($0) } } }

  public struct Outcome: Sendable {
    public var reply: Result<ApplyResult, EtcdError>
    /// The writes of the revision that the command created; empty if it created none.
    public var changes: [Change]
  }

  /// Applies a command on behalf of a caller. If it fails, the state is unchanged.
  ///
  /// - Parameter returnsKeys: false to leave all keys and values out of the reply, which changes nothing else.
  public mutating func apply(_ command: LogCommand, by caller: Caller, returnsKeys: Bool = true) -> Outcome {
    let reply: Result<ApplyResult, EtcdError>
    do throws(EtcdError) {
      reply = .success(try perform(command, by: caller, returnsKeys: returnsKeys))
    } catch {
      reply = .failure(error)
    }
    return Outcome(reply: reply, changes: store.commit())
  }

  private mutating func perform(_ command: LogCommand, by caller: Caller, returnsKeys: Bool) throws(EtcdError)
    -> ApplyResult
  {
    try checkAlarms(against: command)
    try checkPermission(for: command, of: caller)
    switch command {
    case .put(let request): return .put(try put(request, checkingLease: true, returnsKeys: returnsKeys))
    case .deleteRange(let request): return .deleteRange(deleteRange(request, returnsKeys: returnsKeys))
    case .txn(let request): return .txn(try txn(request, returnsKeys: returnsKeys))
    case .compaction(let request): return .compaction(try compact(request))
    case .leaseGrant(let request): return .leaseGrant(try grant(request))
    case .leaseRevoke(let request): return .leaseRevoke(try revoke(request))
    case .leaseCheckpoint(let request):
      for checkpoint in request.checkpoints { leases.checkpoint(checkpoint.id, remaining: checkpoint.remainingTtl) }
      return .none
    case .alarm(let request): return .alarm(alarm(request))
    case .clusterVersion(let request):
      membership.clusterVersion = request.ver
      return .none
    case .memberAttributes(let request):
      membership.setAttributes(
        of: request.memberID, name: request.memberAttributes.name, clientURLs: request.memberAttributes.clientUrls)
      return .none
    case .membership(let change):
      try changeMembers(change)
      return .members(membership.members)
    case .authenticate(let request): return .authenticate(try authenticate(request))
    case .authEnable, .authDisable, .userAdd, .userDelete, .userChangePassword, .userGrantRole,
      .userRevokeRole, .roleAdd, .roleDelete, .roleGrantPermission, .roleRevokePermission:
      try changeAccess(command)
      return .acknowledged
    }
  }
}
