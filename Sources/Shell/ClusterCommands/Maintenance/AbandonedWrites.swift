import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// Tracks the writes that a mirror has repeated because their outcome was unknown, and notices if one may have arrived.
///
///     put a=1 (times out)   put a=1   put a=2   the first put arrives, and undoes a=2
///
/// A stalled member can forward such a write at any later time. A comparison can't make it fail: a deleted key has no
/// revision to compare, and etcd denies comparisons to a write-only user. Nor can the mirror repair the key, because
/// another client may have made the same change on purpose.
struct AbandonedWrites {
  /// How long a mirror that can't read the destination suspects a late write behind each revision that it didn't create.
  private static let blindPeriod = Duration.seconds(600)

  /// The values that the abandoned writes would leave at each key; nil for a deletion.
  private var values = KeyMap<[Data?]>()
  /// The newest change of each of these keys, if a late write would undo it.
  private var newerChanges = KeyMap<KeyChange>()
  /// The destination's revision if only the mirror has written since the first of these changes.
  private var expectedRevision: Int64 = 0
  private var lastAbandonment = ContinuousClock.now
  private var nextCheck = ContinuousClock.now

  /// Records steps that the destination has confirmed.
  /// - Parameters:
  ///   - revision: a revision that the destination had before these steps.
  ///   - createdRevisions: how many revisions they have created.
  ///   - hadUnknownOutcome: whether an earlier attempt may still arrive.
  mutating func record(_ steps: [ChangeSet.Step], after revision: Int64, createdRevisions: Int, hadUnknownOutcome: Bool)
  {
    if hadUnknownOutcome {
      (lastAbandonment, nextCheck) = (.now, .now)
    } else if values.isEmpty {
      return
    }
    if newerChanges.isEmpty { expectedRevision = revision }
    expectedRevision += Int64(createdRevisions)
    for change in steps.map({ $0.changes[0] }) {
      if let late = values[change.key] {
        newerChanges[change.key] = late.allSatisfy { $0 == change.new?.value } ? nil : change
      }
      if hadUnknownOutcome { values[HashedKey(change.key), default: []].append(change.new?.value) }
    }
  }

  /// Returns an error that names the keys which a late write may have changed, and then forgets them.
  /// - Parameter isLast: whether there will be no later chance.
  mutating func takeSuspicion(on destination: any Etcd, isLast: Bool) async throws(EtcdError) -> ShellError? {
    guard !newerChanges.isEmpty, isLast || nextCheck <= .now else { return nil }
    let age = ContinuousClock.now - lastAbandonment
    var keys = newerChanges.values.map(\.key).sorted { $0.lexicographicallyPrecedes($1) }
    var cause = "they are as that write would leave them, but another client may have made the same change"
    do {
      let stored = try await destination.pairs(of: keys)
      // Any other value certainly comes from another client, as after a cutover.
      keys.removeAll { key in
        let found = stored[key]?.value
        return found == newerChanges[key]?.new?.value || values[key]?.contains(found) != true
      }
      nextCheck = .now + age / 2  // Look less and less often, because a late write becomes ever less likely.
    } catch  where error.code == .permissionDenied {
      cause = "the destination has changed since, and the mirror's user may not read it to see which keys did"
      if age > Self.blindPeriod { self = AbandonedWrites() }
      let revision = try await destination.currentRevision()
      if newerChanges.isEmpty || revision <= expectedRevision { return nil }
    }
    if keys.isEmpty { return nil }
    self = AbandonedWrites()
    let names = keys.map { Quoting.quoted($0) }.joined(separator: " ")
    return ShellError(
      "a write that timed out may have arrived late, and undone newer changes of these keys: \(names)", cause: cause,
      remedy: "compare these keys in both clusters, and correct them in the destination")
  }
}
