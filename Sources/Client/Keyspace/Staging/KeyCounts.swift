import Essentials
import EtcdAPI

/// Tells how an ``Overlay`` changes the number of keys in a range, without going through all the keys that it wrote.
///
/// A written key is classified only when a read covers it, because the user may not be allowed to read it.
struct KeyCounts: Sendable {
  /// The keys written since the last read. They are not sorted until then, so that a script without reads saves that.
  private var recent: [Data] = []
  private var unclassified = SortedKeys()
  private var created = SortedKeys()
  private var deleted = SortedKeys()

  mutating func didWrite(_ key: Data) { recent.append(key) }

  /// The keys that must be classified before ``change(in:)`` is correct for the range.
  mutating func unclassifiedKeys(in range: KeyRange) -> [Data] {
    for key in exchange(&recent, with: []) {
      created.remove(key)
      deleted.remove(key)
      unclassified.insert(key)
    }
    return unclassified[range]
  }

  mutating func classify(_ key: Data, isStored: Bool, exists: Bool) {
    unclassified.remove(key)
    if exists, !isStored { created.insert(key) }
    if isStored, !exists { deleted.insert(key) }
  }

  func change(in range: KeyRange) -> Int { created.count(in: range) - deleted.count(in: range) }
}
