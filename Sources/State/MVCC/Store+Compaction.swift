extension Store {
  /// Discards the history before a revision. Each key keeps the record that is current at `revision`, and all later
  /// records.
  ///
  /// Tombstones before `revision` are discarded too. A tombstone at exactly `revision` stays until the next compaction,
  /// for watches that begin there, as in etcd since 3.5.15.
  ///
  /// This takes constant time: reads ignore the compacted records from now on, and ``sweep(visiting:)`` frees them.
  ///
  /// - Throws: `compacted` if the revision was compacted before, `future` if it doesn't exist yet.
  public mutating func compact(at revision: Int64) throws(RevisionError) {
    if revision <= compactedRevision { throw .compacted(oldest: compactedRevision) }
    if revision > self.revision { throw .future(current: self.revision) }
    compactedRevision = revision
    sweepPosition = SweepPosition()
  }

  /// Undoes the compactions after `revision`. Their records must not have been swept yet.
  public mutating func cancelCompactions(after revision: Int64) {
    precondition(sweptRevision <= revision, "the records have been freed")
    compactedRevision = revision
  }

  /// Whether compacted records are still in memory.
  public var needsSweep: Bool { sweptRevision < compactedRevision }

  /// Frees some of the compacted records, in steps short enough to fit between writes.
  ///
  /// Each step scans `history` for garbage (compacted records), starting at `sweepPosition`. Writes between steps add
  /// no garbage to the scanned part, because a record that they replace is still readable at the compacted revision or
  /// later.
  ///
  /// - Parameter limit: the number of records to visit, at least 2.
  /// - Returns: the removed records. Releasing them may take as long as removing them, so do it outside any lock.
  public mutating func sweep(visiting limit: Int = .max) -> [Record] {
    precondition(limit >= 2, "visiting one record a step makes no progress")
    guard needsSweep else { return [] }
    var scan = GarbageScan(revision: compactedRevision)
    var visited = 0
    var next: SweepPosition?
    sweepPosition.withKey { key, revision in
      history.forEach(from: (key, revision)) { record in
        if visited == limit {
          next = SweepPosition(of: scan.survivor ?? record)  // Revisit the survivor, which may still become garbage.
          return false
        }
        visited += 1
        scan.visit(record, in: self)
        return true
      }
    }
    if let next {
      sweepPosition = next
    } else {
      scan.finishKey(in: self)
      sweptRevision = compactedRevision
      sweepPosition = SweepPosition()
    }
    for record in scan.garbage { remove(record) }
    return scan.garbage
  }

  private mutating func remove(_ record: Record) {
    byteCount -= record.fileByteCount
    memoryByteCount -= record.memoryByteCount
    log.remove(record.revision)
    record.withKey { key in
      _ = history.remove((key, record.revision))
      if record.isTombstone, let head = heads.find(key), head === record { heads.remove(key) }
    }
  }

  /// The records that a compaction at `revision` would discard, in the order of `history`.
  func garbage(at revision: Int64) -> [Record] {
    var scan = GarbageScan(revision: revision)
    history.forEach { record in
      scan.visit(record, in: self)
      return true
    }
    scan.finishKey(in: self)
    return scan.garbage
  }
}

/// Finds garbage in `history` when its records are visited in order.
private struct GarbageScan {
  let revision: Int64
  var garbage: [Record] = []
  /// The current key's newest record so far at or before `revision`. It becomes garbage if a newer such record follows.
  var survivor: Record?

  init(revision: Int64) { self.revision = revision }

  mutating func visit(_ record: Record, in store: Store) {
    if let previous = survivor {
      if !previous.hasSameKey(as: record) {
        finishKey(in: store)
      } else if record.modRevision <= revision {
        garbage.append(previous)
      } else {
        // `previous` is what a read at the revision finds, so keep it unless it is an older tombstone.
        if previous.isTombstone && previous.modRevision < revision { garbage.append(previous) }
        survivor = nil
      }
    }
    if record.modRevision <= revision { survivor = record }
  }

  /// Adds the current key's last record in `history` to the garbage, unless it is still needed.
  mutating func finishKey(in store: Store) {
    guard let record = survivor else { return }
    survivor = nil
    let isOldTombstone = record.isTombstone && record.modRevision < revision
    if isOldTombstone || isSuperseded(record, in: store) { garbage.append(record) }
  }

  /// Whether the key's newest record, which is in `heads`, replaced `record` at or before `revision`. False if `record`
  /// is itself the newest, which is possible because a tombstone is in both `heads` and `history`.
  private func isSuperseded(_ record: Record, in store: Store) -> Bool {
    if !record.isTombstone && revision == store.revision { return true }  // Every put in `history` has been replaced.
    let head = record.withKey { store.heads.find($0) }!
    return head.revision != record.revision && head.modRevision <= revision
  }
}

/// Where in `history` to continue a sweep.
struct SweepPosition: Sendable {
  private var key: [UInt8] = []
  private var revision = Revision(main: 0, sub: 0)

  /// Before all records.
  init() {}

  init(of record: Record) {
    key = record.withKey { Array($0) }
    revision = record.revision
  }

  func withKey(_ body: (UnsafeRawBufferPointer, Revision) -> Void) { key.withUnsafeBytes { body($0, revision) } }
}
