import Dispatch
import Synchronization

extension Store {
  /// Creates a store from a checkpoint's records. It sorts them once, which is much faster than inserting each record.
  ///
  /// - Parameters:
  ///   - records: in the order of ``forEachRecord(since:_:)``.
  ///   - compactedRevision: the saved store's compacted revision; -1 for none.
  ///   - sweptRevision: the last compaction whose records the saved store had freed; nil means `compactedRevision`.
  ///   - revision: the saved store's revision, if known. It can't be derived from the records if the newest were
  ///     compacted away.
  public init(
    restoring records: ContiguousArray<Record>, compactedRevision: Int64, sweptRevision: Int64? = nil,
    revision: Int64? = nil
  ) {
    self.compactedRevision = compactedRevision
    self.sweptRevision = min(sweptRevision ?? compactedRevision, compactedRevision)
    self.revision = max(1, compactedRevision, revision ?? 1, records.last?.modRevision ?? 1)
    // The two steps build independent trees, so they run in parallel for a large store.
    let store = Mutex(self)
    let steps: [@Sendable () -> Void] = [
      {
        let log = RecordTree<ByRevision>(sorted: records)
        let byteCount = records.reduce(0) { $0 + $1.fileByteCount }
        let memoryByteCount = records.reduce(0) { $0 + $1.memoryByteCount }
        store.withLock { ($0.log, $0.byteCount, $0.memoryByteCount) = (log, byteCount, memoryByteCount) }
      },
      {
        let (newest, history) = Self.sortByKey(records)
        store.withLock { store in
          for record in newest where record.lease != 0 {
            record.withKey { key in _ = store.leased.update((record.lease, key)) { _ in record } }
          }
          for record in newest where !record.isTombstone {
            store.keyByteCount += record.keyCount
            store.currentMemoryByteCount += record.memoryByteCount
          }
          store.heads = RecordTree(sorted: newest)
          store.history = RecordTree(sorted: history)
        }
      },
    ]
    if records.count < 50_000 {
      for step in steps { step() }
    } else {
      DispatchQueue.concurrentPerform(iterations: steps.count) { steps[$0]() }
    }
    self = store.withLock { $0 }
  }

  /// - Returns: the newest record of each key, and the history: all older records and every tombstone.
  private static func sortByKey(
    _ records: ContiguousArray<Record>
  ) -> (newest: ContiguousArray<Record>, history: ContiguousArray<Record>) {
    var (newest, history) = (ContiguousArray<Record>(), ContiguousArray<Record>())
    let order = records.indicesByKey()
    for position in order.indices {
      let record = records[order[position]]
      let isNewest = position + 1 == order.count || !record.hasSameKey(as: records[order[position + 1]])
      if isNewest { newest.append(record) }
      if !isNewest || record.isTombstone { history.append(record) }
    }
    return (newest, history)
  }
}
