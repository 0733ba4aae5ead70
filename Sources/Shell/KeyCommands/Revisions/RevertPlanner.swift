import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// Makes the steps that give keys their values and leases of an earlier revision.
struct RevertPlanner {
  private let invocation: Invocation
  private let leasedKeys: LeasedKeys
  var leases: LeaseCache
  /// The keys that can't be restored without taking them from their present leases.
  private var detached = ChangeSet.Sample()
  /// The other keys whose old leases have ended.
  private var permanent = ChangeSet.Sample()

  init(for invocation: Invocation) {
    self.invocation = invocation
    leasedKeys = LeasedKeys(for: invocation)
    leases = LeaseCache(etcd: invocation.etcd)
  }

  /// The step that makes or skips a change; nil if the key already has the value that it would get.
  mutating func step(for change: KeyChange) async throws -> ChangeSet.Step? {
    var change = change
    let hasOldLeaseEnded = try await !leases.contains(change.new?.lease ?? 0)
    if hasOldLeaseEnded { change.new?.lease = 0 }
    if change.isNone { return nil }
    guard change.leavesLease || hasOldLeaseEnded else { return .guarded(change) }

    // Among many keys, nobody has named this one, and it may be a lock that must neither vanish nor last for ever.
    let mayBeLock =
      switch change.kind {
      case .create, .delete: true
      case .overwrite: change.leavesLease && hasOldLeaseEnded && leasedKeys == .change
      }
    if leasedKeys == .skip || (mayBeLock && invocation.selectsMany) {
      return ChangeSet.Step(remark: change.leavesLease ? .hasLease(change.key) : .leaseHasEnded(change.key))
    }
    if change.kind == .delete { return .guarded(change) }
    if change.leavesLease { detached.add(change.key) } else { permanent.add(change.key) }
    return .guarded(change, remark: hasOldLeaseEnded ? .withoutLease(change.key) : nil)
  }

  /// Call this after the last step. Throws if the steps change leases, and the user hasn't agreed to that.
  func reportLeaseChanges() throws(ShellError) {
    guard leasedKeys == .refuse else {
      if detached.count > 0, invocation.selectsMany {
        invocation.note("these keys are taken from their present leases: \(detached.listed)")
      }
      return
    }
    if detached.count > 0 {
      throw LeasedKeys.refusal(of: detached, cause: "they had other leases at that revision, or none")
    }
    guard permanent.count > 0 else { return }
    throw ShellError(
      "these keys would never expire: \(permanent.listed)", cause: "their old leases have ended",
      remedy: "add --skip-leased to leave these keys alone, or --yes to restore them without a lease",
      status: ExitStatus.invalidInput)
  }
}
