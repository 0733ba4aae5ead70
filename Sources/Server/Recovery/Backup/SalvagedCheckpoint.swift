import BoltFile
import DiskIO
import EtcdAPI
import EtcdServer
import MVCC
import Platform

/// The contents of the intact pages of a damaged backend file.
///
/// Records are stored by revision and never change. So a gap in the B+ tree is a range of revisions, and can be filled
/// from any stray leaf: a page that the tree no longer points to.
struct SalvagedCheckpoint {
  let checkpoint: Checkpoint
  /// Whether the checkpoint's position in the log has survived.
  let knowsPosition: Bool
  /// Notes for the user about what was lost.
  private(set) var notes: [String] = []

  init(_ file: BackendFile) throws(EtcdError) {
    self = try file.whileUnchanged { () throws(EtcdError) in
      let pages: BoltSalvage
      do throws(DiskError) { pages = try BoltSalvage(file.file) } catch { throw BackendFile.failure(error) }
      return try Self(pages, at: file.file.path)
    }
  }

  private init(_ pages: BoltSalvage, at path: String) throws(EtcdError) {
    let limit = SizeLimit.remaining()
    let buckets = SalvagedBuckets(pages, room: limit.bytes)
    var (records, gaps) = buckets.records()
    // Build a preliminary checkpoint to find all missing revisions, and the final one after filling the gaps.
    // `try!` is safe, because `SalvagedBuckets` records errors instead of throwing them.
    gaps += try! Checkpoint(buckets, records: records).state.store.missingRevisions
    gaps = Self.merged(gaps)
    if !gaps.isEmpty { records = buckets.adding(straysIn: gaps, to: records) }
    if buckets.room < 0 { throw .tooLarge(path, for: limit, remedy: "salvage the file on a machine with more memory") }
    checkpoint = try! Checkpoint(buckets, records: records)
    knowsPosition = !buckets.damaged.contains(.meta)

    if !gaps.isEmpty {
      notes.append(
        """
        the damaged pages contained the writes of revision \(listed(gaps.map(\.text))): the affected keys may be \
        missing or have older values, and deleted keys may reappear
        """
      )
    }
    if buckets.damaged.contains(.lease) {
      notes.append("leases could not be recovered; any keys that had a lease will no longer expire")
    }
    if !buckets.damaged.isDisjoint(with: [.auth, .authUsers, .authRoles]) {
      notes.append(
        """
        users and roles could not be recovered; check `user list`, `role list` and `auth status` before you \
        restore from this copy
        """
      )
    }
    if !pages.verifiesPages {
      notes.append("the database pages have no checksums, so corruption inside a key or value can't be detected")
    }
  }

  private static func merged(_ ranges: [ClosedRange<Int64>]) -> [ClosedRange<Int64>] {
    var merged: [ClosedRange<Int64>] = []
    for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let last = merged.last, last.overlaps(range) {
        merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    return merged
  }
}

/// Reads the intact pairs of each bucket, and records which buckets are damaged.
private final class SalvagedBuckets: BucketReader {
  private var pages: BoltSalvage
  private(set) var damaged: Set<Checkpoint.Bucket> = []
  /// The memory that further records may take. Once it is negative, no more are kept.
  private(set) var room: Int

  init(_ pages: BoltSalvage, room: Int) {
    self.pages = pages
    self.room = room
  }

  private func makeRoom(for record: Record) -> Bool {
    room -= record.memoryByteCount
    return room >= 0
  }

  func forEach(in bucket: String, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) throws -> Void) {
    var isIntact = true
    // A traversal skips pages that were visited before, so use a copy to let the bucket be read again.
    var pages = pages
    pages.forEachLeaf(in: bucket) { leaf in
      if leaf == nil { isIntact = false }  // Nil stands for a damaged page.
      for pair in leaf ?? [] {
        do { try Self.withBytes(of: pair, body) } catch { isIntact = false }
      }
    }
    if !isIntact, let bucket = Checkpoint.Bucket(rawValue: bucket) { damaged.insert(bucket) }
  }

  /// The records in the tree, and the revisions at which it has gaps. A gap includes the revisions on both sides of it,
  /// because a transaction can span pages.
  func records() -> (records: ContiguousArray<Record>, gaps: [ClosedRange<Int64>]) {
    var records: ContiguousArray<Record> = []
    var gaps: [ClosedRange<Int64>] = []
    var isInGap = false
    pages.forEachLeaf(in: Checkpoint.Bucket.key.rawValue) { leaf in
      if let leaf, leaf.isEmpty { return }
      guard let leafRecords = leaf.flatMap(Self.records), let first = leafRecords.first else {
        isInGap = true
        return
      }
      if let last = records.last, last.revision >= first.revision {  // A leaf that is out of order counts as damaged.
        isInGap = true
        return
      }
      if isInGap { gaps.append((records.last?.modRevision ?? 1)...first.modRevision) }
      isInGap = false
      records += leafRecords.filter(makeRoom)
    }
    // The newest revisions may be missing if the last leaf is damaged, if the tree may predate the last transaction, or
    // if no records were found, because a damaged bucket name hides the whole bucket.
    if isInGap || pages.mayBeBehind || records.isEmpty { gaps.append((records.last?.modRevision ?? 1)...Int64.max) }
    return (records, gaps)
  }

  func adding(straysIn gaps: [ClosedRange<Int64>], to records: ContiguousArray<Record>) -> ContiguousArray<Record> {
    var byRevision = Dictionary(uniqueKeysWithValues: records.lazy.map { ($0.revision, $0) })
    pages.forEachStrayLeaf { leaf in
      for record in Self.records(in: leaf) ?? []
      where byRevision[record.revision] == nil && gaps.contains(where: { $0.contains(record.modRevision) }) {
        if makeRoom(for: record) { byRevision[record.revision] = record }
      }
    }
    return ContiguousArray(byRevision.values.sorted { $0.revision < $1.revision })
  }

  /// Decodes a leaf. Returns nil if any pair is invalid or out of order, because the others may be damaged, too.
  private static func records(in leaf: [BoltSalvage.Pair]) -> [Record]? {
    let records = leaf.compactMap { pair in withBytes(of: pair) { Record(encodedRevision: $0, keyValue: $1) } }
    let isAscending = zip(records, records.dropFirst()).allSatisfy { $0.revision < $1.revision }
    return records.count == leaf.count && isAscending ? records : nil
  }

  private static func withBytes<Value>(
    of pair: BoltSalvage.Pair, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) throws -> Value
  ) rethrows -> Value {
    try pair.key.withUnsafeBytes { key in try pair.value.withUnsafeBytes { try body(key, $0) } }
  }
}
