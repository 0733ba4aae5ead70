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
  /// Those among many keys that have passed from one live lease to another, as the key of a leader does.
  private var handedOver = ChangeSet.Sample()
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
    let changesLease = change.leavesLease || hasOldLeaseEnded
    if (leasedKeys == .skip && changesLease) || (invocation.selectsMany && mayBeLock(change, hasOldLeaseEnded)) {
      let isEnded = hasOldLeaseEnded && !change.leavesLease
      return ChangeSet.Step(remark: isEnded ? .leaseHasEnded(change.key) : .hasLease(change.key))
    }
    guard changesLease else { return .guarded(change) }
    if invocation.selectsMany, change.leavesLease, change.new?.lease != 0 { handedOver.add(change.key) }
    if change.kind == .delete { return .guarded(change) }
    if change.leavesLease { detached.add(change.key) } else { permanent.add(change.key) }
    return .guarded(change, remark: hasOldLeaseEnded ? .withoutLease(change.key) : nil)
  }

  /// A lock must not vanish, last for ever, or return to a holder that has released it.
  private func mayBeLock(_ change: KeyChange, _ hasOldLeaseEnded: Bool) -> Bool {
    guard let new = change.new else { return change.leavesLease }
    if change.kind == .overwrite { return change.leavesLease && hasOldLeaseEnded }
    return hasOldLeaseEnded || (new.lease != 0 && lockName(of: new.key, on: new.lease) != nil)
  }

  /// Call this after the last step. Throws if the steps change leases in a way that the user hasn't agreed to.
  func reportLeaseChanges() throws(ShellError) {
    if handedOver.count > 0 {
      throw ShellError(
        "these keys would return to their former holders: \(handedOver.listed)",
        cause: "they have passed from one lease to another since that revision",
        remedy: "add --skip-leased to leave these keys alone; to hand one back, revert it by itself with --yes",
        status: ExitStatus.invalidInput)
    }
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
