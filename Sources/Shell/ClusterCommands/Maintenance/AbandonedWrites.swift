import Keyspace

/// Tracks the writes that a mirror has repeated because their outcome was unknown, and decides when to repair their keys.
///
///     put a=1 (times out)   put a=1   put a=2   the first put arrives   repair: put a=2
///
/// A stalled member can forward such a write at any later time. A comparison can't make it fail: a deleted key has no
/// revision to compare, and etcd denies comparisons to a write-only user. So the only sign of a late write is a revision
/// that the mirror didn't create.
struct AbandonedWrites {
  private var keys = KeySet()
  /// For each of these keys that has changed again, the newest step. A late write would undo it.
  private var newerSteps = KeyMap<ChangeSet.Step>()
  /// The destination's revision if only the mirror has written since these keys were last known to be right.
  private var expectedRevision: Int64 = 0
  private var lastAbandonment = ContinuousClock.now
  private var nextRepair = ContinuousClock.now

  var canUndoNewerWrites: Bool { !newerSteps.isEmpty }

  /// Records steps that the destination has confirmed.
  /// - Parameters:
  ///   - revision: a revision that the destination had before these steps.
  ///   - createdRevisions: how many revisions they have certainly created.
  ///   - hadUnknownOutcome: whether an earlier attempt may still arrive.
  mutating func record(_ steps: [ChangeSet.Step], after revision: Int64, createdRevisions: Int, hadUnknownOutcome: Bool)
  {
    if hadUnknownOutcome {
      (lastAbandonment, nextRepair) = (.now, .now)
    } else if keys.isEmpty {
      return
    }
    if !canUndoNewerWrites { expectedRevision = revision }
    expectedRevision += Int64(createdRevisions)
    for step in steps {
      let key = HashedKey(step.changes[0].key)
      if keys.contains(key) {
        newerSteps[key] = step
      } else if hadUnknownOutcome {
        keys.insert(key)
      }
    }
  }

  /// Returns the steps to write again, if a late write can have arrived by the destination's current revision.
  /// - Parameter isLast: whether there will be no later chance.
  mutating func takeRepairs(at revision: Int64, isLast: Bool) -> [ChangeSet.Step] {
    guard revision > expectedRevision, isLast || nextRepair <= .now else { return [] }
    expectedRevision = revision
    // Other clients create revisions too. Repair less and less often, so that they don't cause endless rewriting.
    nextRepair = .now + (.now - lastAbandonment) / 2
    return Array(newerSteps.values)
  }
}
