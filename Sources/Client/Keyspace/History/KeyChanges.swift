import Essentials
import EtcdAPI

/// Finds the keys of a range that differ between two revisions, in key order.
///
///     old    /a=1 (3)   /b=1 (4)   /d=1 (5)            the revision each was last modified at
///     new    /a=1 (3)   /b=2 (8)              /e=1 (9)
///            same       changed    removed    added
///
/// Reads the names at both revisions, and the values only of keys that were modified in between.
package struct KeyChanges {
  /// One of the two revisions.
  private struct Side {
    var pages: FilteredScan
    var page: ArraySlice<KeyValue> = []
    var isAtEnd = false

    var needsPage: Bool { page.isEmpty && !isAtEnd }

    mutating func readPage() async throws(EtcdError) {
      page = try await pages.next()?[...] ?? []
      isAtEnd = page.isEmpty
    }

    mutating func take(_ key: Data) -> KeyValue? { page.first?.key == key ? page.removeFirst() : nil }
  }

  private let etcd: any Etcd
  private var old: Side
  private var new: Side
  private var batchSize = ValueBatch()

  /// Either revision may be 0 for the newest.
  package init(
    _ range: KeyRange, _ filter: KeyFilter, on etcd: any Etcd, from oldRevision: Int64, to newRevision: Int64
  ) {
    self.etcd = etcd
    old = Side(pages: FilteredScan(range, filter, on: etcd, at: oldRevision, keysOnly: true))
    new = Side(pages: FilteredScan(range, filter, on: etcd, at: newRevision, keysOnly: true))
  }

  /// The revisions that are compared; known after the first call of ``next()``.
  package var revisions: (old: Int64, new: Int64) { (old.pages.revision, new.pages.revision) }

  /// True if the range has no keys at either revision; known after the first call of ``next()``.
  package var isEmpty: Bool { old.pages.count == 0 && new.pages.count == 0 }

  /// Returns the next changes; nil after the last.
  package mutating func next() async throws(EtcdError) -> [KeyChange]? {
    while true {
      var changes: [KeyChange] = []
      while changes.count < batchSize.count {
        if old.needsPage { try await old.readPage() }
        if new.needsPage { try await new.readPage() }
        guard let key = Data.first(of: old.page.first?.key, new.page.first?.key) else { break }
        let change = KeyChange(key: key, old: old.take(key), new: new.take(key))
        if change.old?.modRevision != change.new?.modRevision { changes.append(change) }
      }
      if changes.isEmpty { return nil }
      changes = try await withValues(changes)
      if !changes.isEmpty { return changes }
    }
  }

  /// Reads the values, and drops the keys that were modified but have the same value and lease at both revisions.
  private mutating func withValues(_ changes: [KeyChange]) async throws(EtcdError) -> [KeyChange] {
    let etcd = etcd
    let revisions = revisions
    let sides = [
      (keys: changes.compactMap(\.old?.key), revision: revisions.old),
      (keys: changes.compactMap(\.new?.key), revision: revisions.new),
    ]
    let values = try await askAll(orFail: sides) { side async throws(EtcdError) in
      try await etcd.pairs(of: side.keys, at: side.revision)
    }
    batchSize.learn(from: values.flatMap(\.values))
    let (oldPairs, newPairs) = (values[0], values[1])
    return changes.compactMap { candidate in
      let change = KeyChange(key: candidate.key, old: oldPairs[candidate.key], new: newPairs[candidate.key])
      return change.isNone ? nil : change
    }
  }
}
