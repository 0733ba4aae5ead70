import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// Makes the steps that give stored keys the values and leases of a source.
struct PutPlanner {
  /// What happens to a key whose lease has ended, if the source lacks the TTL to grant it again.
  private enum EndedLeasePolicy { case refuse, skipKey, makeKeyPermanent }

  private let layout: MapLayout
  private let isGuarded: Bool
  private let endedLeases: EndedLeasePolicy
  private let leasedKeys: LeasedKeys
  private var leases: LeaseCache
  /// Maps each planned key's hash to the hash of its value and lease. Nil if the source is known not to repeat keys.
  private var planned: [Int: Int]?
  /// The stored keys that the import detaches from their leases.
  private(set) var detachedKeys = ChangeSet.Sample()

  init(for invocation: Invocation, _ layout: MapLayout, isGuarded: Bool, hasDistinctKeys: Bool) {
    self.layout = layout
    self.isGuarded = isGuarded
    leases = LeaseCache(etcd: invocation.etcd)
    let requested = LeasedKeys(for: invocation)
    leasedKeys = invocation.isDiff && requested == .refuse ? .change : requested  // `diff` shows what `import` refuses.
    endedLeases =
      if invocation[KeyFileFlags.allowsIncomplete], !invocation.flags[Confirmation.yes] {
        .skipKey
      } else if invocation.mayMakeKeysPermanent || invocation.isDiff {
        .makeKeyPermanent
      } else {
        .refuse
      }
    planned = hasDistinctKeys ? nil : [:]
  }

  /// Looks up the leases of the keys together. Throws if one can't be restored, and the user hasn't said what to do.
  mutating func checkLeases(of keys: [KeyValue], leaseTTLs: [Int64: Int64]) async throws {
    try await leases.prefetch(keys.lazy.map(\.lease))
    guard endedLeases == .refuse else { return }
    var ended = ChangeSet.Sample()
    for kv in keys where kv.lease != 0 && leaseTTLs[kv.lease] == nil {
      if try await !leases.contains(kv.lease) { ended.add(kv.key) }
    }
    if ended.count == 0 { return }
    throw ShellError(
      "these keys would never expire: \(ended.listed)",
      cause: "their leases don't exist in this cluster, and the source has no TTL with which to grant them again",
      remedy: "add --allow-incomplete to skip these keys, or --yes to import them without a lease",
      status: ExitStatus.invalidInput)
  }

  /// Throws if the source would take a key, such as a lock, from its lease.
  func checkDetachment(of keys: [KeyValue], replacing stored: (Data) -> KeyValue?) throws(ShellError) {
    guard leasedKeys == .refuse else { return }
    var detached = ChangeSet.Sample()
    for kv in keys where wouldDetach(stored(kv.key), by: kv) { detached.add(kv.key) }
    if detached.count > 0 { throw Self.detachmentError(detached) }
  }

  static func detachmentError(_ keys: ChangeSet.Sample) -> ShellError {
    LeasedKeys.refusal(of: keys, cause: "the source has other leases for them, or none")
  }

  /// Without a lease the key would never expire, and nobody would renew the source's. kine's leases are only TTLs.
  private func wouldDetach(_ stored: KeyValue?, by kv: KeyValue) -> Bool {
    guard let stored else { return false }
    return stored.lease != 0 && stored.lease != kv.lease && (kv.lease == 0 || !leases.etcd.isKine)
  }

  /// The step that writes `kv`, which must have passed ``checkLeases(of:leaseTTLs:)``; empty if the key is unchanged. A
  /// lease that has ended is granted again with its TTL from `leaseTTLs`.
  mutating func step(to kv: KeyValue, replacing stored: KeyValue?, leaseTTLs: [Int64: Int64]) async throws
    -> ChangeSet.Step
  {
    var kv = kv
    var step = ChangeSet.Step()
    if leasedKeys != .change, wouldDetach(stored, by: kv) { return ChangeSet.Step(remark: .hasLease(kv.key)) }
    if kv.lease == 0 {
      if let stored, stored.lease != 0 { detachedKeys.add(kv.key) }
    } else if let ttl = leaseTTLs[kv.lease], leases.etcd.isKine {
      kv.lease = ttl  // kine expects the number of seconds in the place of an ID.
    } else {
      let currentTTL = try await leases.grantedTTL(of: kv.lease)
      if let ttl = leaseTTLs[kv.lease] ?? currentTTL {
        step.lease = .with { ($0.id, $0.ttl) = (kv.lease, ttl) }
        step.leaseExists = currentTTL != nil
      } else if endedLeases == .skipKey {
        return ChangeSet.Step(remark: .leaseHasEnded(kv.key))
      } else {
        kv.lease = 0
        step.remark = .withoutLease(kv.key)
      }
    }
    add(kv, replacing: stored, to: &step)
    return step
  }

  private mutating func add(_ kv: KeyValue, replacing stored: KeyValue?, to step: inout ChangeSet.Step) {
    let hashes = planned.map { _ in (key: kv.key.fingerprint(), content: kv.value.fingerprint(with: kv.lease)) }
    if let hashes, let earlier = planned?[hashes.key] {  // A repeated key overwrites the import's own earlier write.
      if earlier == hashes.content { return }
      step.changes = [KeyChange(key: kv.key, old: stored ?? KeyValue(), new: kv)]
    } else {
      if let stored, stored.lease == kv.lease, layout.isSame(stored.value, kv.value) { return }
      step.changes = [KeyChange(key: kv.key, old: stored, new: kv)]
      if isGuarded { step.conditions = step.changes.map(\.condition) }
    }
    if let hashes { planned?[hashes.key] = hashes.content }
  }
}
