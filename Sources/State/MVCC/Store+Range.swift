/// The result of a range read.
public struct RangeResult: Sendable {
  /// In order of key, at most `limit` of them.
  public var records: [Record]
  /// The number of keys in the range, regardless of the limit.
  public var count: Int
  /// The store's revision at the time of the read.
  public var revision: Int64
}

extension Store {
  /// Reads the keys of a range as of a revision.
  ///
  /// - Parameters:
  ///   - revision: 0 or less means the current one.
  ///   - limit: 0 or less means no limit. Does not bound `count`.
  ///   - countOnly: returns no records. At the current revision this is fast for ranges of any size.
  ///   - countsRest: false to leave the keys after the limit out of `count`.
  public func range(
    _ range: KeyRange, at revision: Int64 = 0, limit: Int = 0, countOnly: Bool = false, countsRest: Bool = true
  ) throws(RevisionError) -> RangeResult {
    let revision = try resolve(revision)
    if range.end == .single {
      let record = range.start.withUnsafeBytes { self.record(of: $0, atResolved: revision) }
      guard let record else { return RangeResult(records: [], count: 0, revision: readRevision) }
      return RangeResult(records: countOnly ? [] : [record], count: 1, revision: readRevision)
    }
    if countOnly { return RangeResult(records: [], count: count(range, at: revision), revision: readRevision) }
    var records: [Record] = []
    visit(range, at: revision) { record in
      records.append(record)
      return records.count != limit  // Never stops for a limit of 0 or less.
    }
    let needsCount = countsRest && limit > 0 && records.count == limit
    return RangeResult(
      records: records, count: needsCount ? count(range, at: revision) : records.count, revision: readRevision)
  }

  /// The record of a key as of a revision; nil if the key didn't exist then.
  public func record(of key: UnsafeRawBufferPointer, at revision: Int64 = 0) throws(RevisionError) -> Record? {
    record(of: key, atResolved: try resolve(revision))
  }

  /// The current record of a key; nil if the key doesn't exist.
  public func current(_ key: UnsafeRawBufferPointer) -> Record? { record(of: key, atResolved: readRevision) }

  /// The records of the keys attached to a lease, ascending by key.
  public func records(of lease: Int64) -> [Record] {
    var records: [Record] = []
    leased.forEach(from: (lease, UnsafeRawBufferPointer(start: nil, count: 0))) { record in
      guard record.lease == lease else { return false }
      records.append(record)
      return true
    }
    return records
  }

  /// The number of keys attached to a lease. This is fast for any number.
  public func keyCount(of lease: Int64) -> Int {
    let noKey = UnsafeRawBufferPointer(start: nil, count: 0)
    // Count up to where the next lease ID would begin. The largest ID has no successor.
    let end = lease == .max ? leased.liveCount : leased.liveCount(before: (lease + 1, noKey))
    return end - leased.liveCount(before: (lease, noKey))
  }

  /// Visits the records from a main revision on, in order of revision, until the body returns false.
  ///
  /// From revision 0 on, these are the contents of the backend file's key bucket.
  public func forEachRecord<E: Error>(since revision: Int64 = 0, _ body: (Record) throws(E) -> Bool) throws(E) {
    try forEachRecord(from: Revision(main: revision, sub: 0), body)
  }

  /// Visits the records from a main and sub revision on, in order of revision, until the body returns false.
  public func forEachRecord<E: Error>(from revision: Revision, _ body: (Record) throws(E) -> Bool) throws(E) {
    try log.forEach(from: revision, body)
  }

  /// Visits the records of a range from a revision on. `body` may also get records of keys outside the range, and must
  /// filter them out. If little or nothing was written to the range since the revision, few records are read.
  func forEachRecord(of range: KeyRange, since revision: Int64, _ body: (Record) -> Bool) {
    if range.end == .single {
      range.start.withUnsafeBytes { forEachRecord(of: $0, since: revision, body) }
    } else if mayHaveChanged(range, since: revision) {
      forEachRecord(since: revision, body)
    }
  }

  /// Visits one key's records from a revision on: first the older ones in `history`, then the newest one in `heads`.
  private func forEachRecord(of key: UnsafeRawBufferPointer, since revision: Int64, _ body: (Record) -> Bool) {
    guard let head = heads.find(key), head.modRevision >= revision else { return }
    var continues = true
    history.forEach(from: (key, Revision(main: revision, sub: 0))) { record in
      guard record.revision < head.revision, record.withKey({ compareBytes($0, key) }) == 0 else { return false }
      continues = body(record)
      return continues
    }
    if continues { _ = body(head) }
  }

  /// Whether the range may have records at or after a revision. Gives up and returns true after visiting more keys than
  /// there are later revisions, because scanning those revisions is then cheaper.
  private func mayHaveChanged(_ range: KeyRange, since revision: Int64) -> Bool {
    var keyBudget = readRevision - revision
    var needsScan = false
    visitHeads(in: range, onlyLive: false) { head in
      keyBudget -= 1
      needsScan = head.modRevision >= revision || keyBudget < 0
      return !needsScan
    }
    return needsScan
  }

  // MARK: Helpers

  /// Converts a request's revision, where 0 or less means the current one, and checks that it is available.
  private func resolve(_ revision: Int64) throws(RevisionError) -> Int64 {
    if revision > readRevision { throw .future(current: readRevision) }
    let resolved = revision <= 0 ? readRevision : revision
    if resolved < compactedRevision { throw .compacted(oldest: compactedRevision) }
    return resolved
  }

  /// The record of a key as of a revision returned by `resolve`.
  func record(of key: UnsafeRawBufferPointer, atResolved revision: Int64) -> Record? {
    guard let head = heads.find(key) else { return nil }
    let record = head.modRevision <= revision ? head : historicalRecord(of: key, at: revision)
    return record.flatMap { $0.isTombstone ? nil : $0 }
  }

  /// The newest of a key's older records up to the revision.
  private func historicalRecord(of key: UnsafeRawBufferPointer, at revision: Int64) -> Record? {
    guard let record = history.last(notAfter: (key, Revision(main: revision, sub: .max))) else { return nil }
    return record.withKey { compareBytes($0, key) } == 0 ? record : nil
  }

  private func count(_ range: KeyRange, at revision: Int64) -> Int {
    if revision == readRevision { return currentCount(range) }
    if let count = countFromLaterWrites(range, at: revision) { return count }
    var count = 0
    visit(range, at: revision) { _ in
      count += 1
      return true
    }
    return count
  }

  /// Counts the keys at a past revision by undoing later writes in the current count. Returns nil if there are more
  /// such writes than keys in the range, because visiting the keys is then faster.
  func countFromLaterWrites(_ range: KeyRange, at revision: Int64) -> Int? {
    var count = currentCount(range)
    var writeBudget = count
    forEachRecord(since: revision + 1) { record in
      record.withKey { key in
        // Once per key, at its last write: subtract the key if it exists now, and add it if it existed at `revision`.
        guard range.contains(key), heads.find(key)?.revision == record.revision else { return }
        if !record.isTombstone { count -= 1 }
        if let earlier = historicalRecord(of: key, at: revision), !earlier.isTombstone { count += 1 }
      }
      writeBudget -= 1
      return writeBudget >= 0
    }
    return writeBudget >= 0 ? count : nil
  }

  private func currentCount(_ range: KeyRange) -> Int {
    let start = range.start.withUnsafeBytes { heads.liveCount(before: $0) }
    let end =
      switch range.end {
      case .single: start  // Unused: a single key is looked up, not counted.
      case .unbounded: heads.liveCount
      case .below(let end): end.withUnsafeBytes { heads.liveCount(before: $0) }
      }
    return max(end - start, 0)
  }

  /// Visits the keys that existed at a revision, in a range of more than one key.
  private func visit(_ range: KeyRange, at revision: Int64, _ body: (Record) -> Bool) {
    if revision == readRevision { return visitHeads(in: range, onlyLive: true, body) }
    visitHeads(in: range, onlyLive: false) { head in
      let record: Record? =
        head.modRevision <= revision ? head : head.withKey { historicalRecord(of: $0, at: revision) }
      guard let record, !record.isTombstone else { return true }
      return body(record)
    }
  }

  /// Visits the newest record of each key in a range of more than one key.
  func visitHeads(in range: KeyRange, onlyLive: Bool, _ body: (Record) -> Bool) {
    range.start.withUnsafeBytes { start in
      guard case .below(let end) = range.end else { return heads.forEach(from: start, onlyLive: onlyLive, body) }
      end.withUnsafeBytes { end in
        heads.forEach(from: start, onlyLive: onlyLive) { record in
          record.withKey { compareBytes($0, end) } < 0 && body(record)
        }
      }
    }
  }
}
