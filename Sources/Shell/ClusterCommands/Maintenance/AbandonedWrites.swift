import Essentials
import EtcdAPI
import Keyspace

/// Tracks the writes that a mirror has repeated because their outcome was unknown, and decides when to repair their keys.
///
///     put a=1 (times out)   put a=1   put a=2   the first put arrives   repair: put a=2
///
/// A stalled member can forward such a write at any later time. A comparison can't make it fail: a deleted key has no
/// revision to compare, and etcd denies comparisons to a write-only user. So after a revision that it didn't create, the
/// mirror looks for keys that are as an abandoned write would leave them.
struct AbandonedWrites {
  /// How long a mirror that can't read the destination repairs it. Such a repair may overwrite another client's value.
  private static let blindRepairPeriod = Duration.seconds(600)

  /// The values that the abandoned writes would leave at each key; nil for a deletion.
  private var values = KeyMap<[Data?]>()
  /// For each of these keys that has changed again, the newest change. A late write would undo it.
  private var newerChanges = KeyMap<KeyChange>()
  /// The destination's revision if only the mirror has written since these keys were last known to be right.
  private var expectedRevision: Int64 = 0
  private var lastAbandonment = ContinuousClock.now
  private var nextRepair = ContinuousClock.now

  var canUndoNewerWrites: Bool { !newerChanges.isEmpty }

  /// Records steps that the destination has confirmed.
  /// - Parameters:
  ///   - revision: a revision that the destination had before these steps.
  ///   - createdRevisions: how many revisions they have certainly created.
  ///   - hadUnknownOutcome: whether an earlier attempt may still arrive.
  mutating func record(_ steps: [ChangeSet.Step], after revision: Int64, createdRevisions: Int, hadUnknownOutcome: Bool)
  {
    if hadUnknownOutcome {
      (lastAbandonment, nextRepair) = (.now, .now)
    } else if values.isEmpty {
      return
    }
    if !canUndoNewerWrites { expectedRevision = revision }
    expectedRevision += Int64(createdRevisions)
    for change in steps.map({ $0.changes[0] }) {
      if values[change.key] != nil { newerChanges[change.key] = change }
      if hadUnknownOutcome { values[HashedKey(change.key), default: []].append(change.new?.value) }
    }
  }

  /// Returns the steps to write again, if a late write can have arrived by the destination's current revision.
  /// - Parameter isLast: whether there will be no later chance.
  mutating func takeRepairs(on destination: any Etcd, isLast: Bool) async throws(EtcdError) -> [ChangeSet.Step] {
    let revision = try await destination.currentRevision()
    guard revision > expectedRevision, isLast || nextRepair <= .now else { return [] }
    expectedRevision = revision
    // Other clients create revisions too. Look less and less often, so that they don't cause endless requests.
    let age = ContinuousClock.now - lastAbandonment
    nextRepair = .now + age / 2
    let changes = newerChanges.values.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    let stored: KeyMap<KeyValue>
    do {
      stored = try await destination.pairs(of: changes.map(\.key))
    } catch  where error.code == .permissionDenied {
      return age < Self.blindRepairPeriod ? changes.map { ChangeSet.Step(changes: [$0]) } : []
    }
    return changes.compactMap { change in
      let found = stored[change.key]
      // Any other value comes from another client, as after a cutover, and must stay.
      guard found?.value != change.new?.value, values[change.key]?.contains(found?.value) == true else { return nil }
      return ChangeSet.Step(changes: [change], conditions: [KeyChange(key: change.key, old: found).condition])
    }
  }
}
