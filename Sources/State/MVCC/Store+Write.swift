extension Store {
  /// Puts a value in the open transaction.
  @discardableResult
  public mutating func put(key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, lease: Int64 = 0) -> Change {
    let revision = nextRevision
    var record: Record!
    let replaced = heads.update(key) { head in
      let live = head.flatMap { $0.isTombstone ? nil : $0 }
      record = Record(
        revision: revision, key: key, value: value, createRevision: live?.createRevision ?? revision.main,
        version: (live?.version ?? 0) + 1, lease: lease)
      return record
    }
    if lease != 0 { leased.update((lease, key)) { _ in record } }
    return append(record, replacing: replaced)
  }

  /// Deletes the existing keys of a range, ascending, in the open transaction.
  @discardableResult
  public mutating func delete(_ range: KeyRange) -> [Change] {
    var existing: [Record] = []
    if range.end == .single {
      if let record = range.start.withUnsafeBytes({ record(of: $0, atResolved: readRevision) }) { existing = [record] }
    } else {
      visitHeads(in: range, onlyLive: true) { record in
        existing.append(record)
        return true
      }
    }
    return existing.map { record in
      record.withKey { key in
        let tombstone = Record.tombstone(of: key, at: nextRevision)
        let replaced = heads.update(key) { _ in tombstone }
        history.update((key, tombstone.revision)) { _ in tombstone }
        return append(tombstone, replacing: replaced)
      }
    }
  }

  /// Commits the open transaction's writes as one revision. Without writes the revision stays the same.
  public mutating func commit() -> [Change] {
    guard !changes.isEmpty else { return [] }
    revision += 1
    let committed = changes
    changes = []
    return committed
  }

  private var nextRevision: Revision { Revision(main: revision + 1, sub: Int64(changes.count)) }

  /// Adds a record to the log and the open transaction, and moves the put that it replaces to `history`.
  private mutating func append(_ record: Record, replacing replaced: Record?) -> Change {
    log.append(record)
    byteCount += record.fileByteCount
    memoryByteCount += record.memoryByteCount
    if !record.isTombstone { currentMemoryByteCount += record.memoryByteCount }
    var change = Change(record: record, previous: nil)
    if let replaced, !replaced.isTombstone {
      replaced.withKey { key in
        _ = history.update((key, replaced.revision)) { _ in replaced }
        if replaced.lease != 0, replaced.lease != record.lease { leased.remove((replaced.lease, key)) }
      }
      change = Change(record: record, previous: replaced)
      currentMemoryByteCount -= replaced.memoryByteCount
      if record.isTombstone { keyByteCount -= record.keyCount }
    } else {
      keyByteCount += record.keyCount
    }
    changes.append(change)
    return change
  }
}
