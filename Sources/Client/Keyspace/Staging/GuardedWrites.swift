import Essentials
import EtcdAPI

/// Writes that are made in one transaction, and only if nothing that was read for them has changed.
///
///     read              conditions
///     a key             mod(key) = the revision that was seen, or 0
///     a range           mod(range) <= start, to detect puts; and mod(key) for each of its keys, to detect deletions
package struct GuardedWrites: Sendable {
  package enum Failure: Error {
    /// Something that was read has changed. Carries the changed key, if it could be identified.
    case conflict(Data?)
    case tooLarge(EtcdError)
    case refused(EtcdError)
    /// No answer says whether the transaction was committed.
    case unknown(EtcdError)
  }

  /// An upper bound for any server's request size: etcd warns of a `--max-request-bytes` above this.
  private static let bytesMax = 10 << 20
  /// The approximate encoded size of a condition without its key, in bytes.
  private static let conditionOverhead = 8

  private let operations: [RequestOp]
  private var conditions: [Compare] = []
  private let start: Int64  // The revision at which everything was read.
  private let mayNest: Bool

  /// The number of keys that are written.
  package var count: Int { operations.count }
  package var conditionCount: Int { conditions.count }

  init(of overlay: inout Overlay, rights: Rights) async throws(EtcdError) {
    start = overlay.start
    mayNest = !rights.isUnknown  // Nest only with known rights, because older releases don't check nested requests.
    // Skip keys that were created and deleted again. Their `old` is reliable, as a deletion loads the stored key.
    operations = overlay.changes.filter { $0.old != nil || $0.new != nil }.map(\.operation)
    let ranges = Self.merged(overlay.reads)
    try await overlay.load(ranges.filter(\.isSingleKey).map(\.key))
    var size = 0
    for range in ranges where size <= Self.bytesMax {
      guard !range.isSingleKey else {
        conditions.append(KeyChange(key: range.key, old: overlay.storedPair(of: range.key)).condition)
        continue
      }
      conditions.append(
        Compare(range) { [start] in
          $0.target = .mod
          $0.result = .less
          $0.modRevision = start + 1
        })
      var scan = KeyScan(range, on: overlay.base, at: start, keysOnly: true)
      while size <= Self.bytesMax, let page = try await scan.next() {
        conditions += page.map { KeyChange(key: $0.key, old: $0).condition }
        size += page.reduce(0) { $0 + $1.key.count + Self.conditionOverhead }
      }
    }
    if size > Self.bytesMax {
      throw .requestTooLarge.explained(
        cause: """
          the script read more than \(conditions.count) keys, too many for one transaction to check that they are \
          unchanged
          """)
    }
    try rights.check(conditions: conditions, operations: operations)
    try await rights.checkLeases(of: operations, on: overlay.base)
    try await QuotaRoom.check(operations, on: overlay.base)
  }

  /// Sorts ranges, drops empty ones, and merges those that overlap.
  private static func merged(_ reads: [KeyRange]) -> [KeyRange] {
    var ranges: [KeyRange] = []
    for range in reads.filter({ $0.contains($0.key) }).sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      guard let last = ranges.last, last.contains(range.key) else {
        ranges.append(range)
        continue
      }
      if last.endsBefore(range) { ranges[ranges.count - 1].end = range.end }
    }
    return ranges
  }

  /// - Returns: the revision of the transaction.
  package func commit(on etcd: any Etcd) async throws(Failure) -> Int64 {
    var limit = ChangeWriter.defaultOperationsMax
    while true {
      if Task.isCancelled { throw .refused(.cancelled) }
      let result = await uncancelledOutcome { [limit] () async throws(EtcdError) in
        try await etcd.txn(conditions: conditions, operations: operations, nestingAbove: mayNest ? limit : nil)
      }
      switch result {
      case .success(let response) where response.succeeded: return response.header.revision
      case .success: throw .conflict(await changedKey(on: etcd))
      case .failure(let error) where error.is(.futureRevision):  // A nested transaction aborts with this error.
        throw .conflict(await changedKey(on: etcd))
      case .failure(let error) where error.is(.tooManyOps):
        // The server doesn't report its limit, so retry with narrower nested transactions.
        limit = min(limit, max(conditions.count, operations.count)) * 3 / 4
        guard mayNest, limit > 0 else { throw .tooLarge(error) }
      case .failure(let error) where error.isTooLarge: throw .tooLarge(error)
      case .failure(let error) where error.isRefusal: throw .refused(error)
      case .failure(let error): throw .unknown(error)
      }
    }
  }

  private func changedKey(on etcd: any Etcd) async -> Data? {
    for batch in conditions.filter(\.rangeEnd.isEmpty).chunks(of: 1000) {
      guard let now = try? await etcd.pairs(of: batch.map(\.key)) else { return nil }
      if let unmet = batch.first(where: { !$0.holds(for: now[$0.key]) }) { return unmet.key }
    }
    for range in conditions.map(\.range) where !range.isSingleKey {
      let read = RangeRequest(range) {
        $0.minModRevision = start + 1
        $0.keysOnly = true
        $0.limit = 1
      }
      if let key = try? await etcd.range(read).kvs.first?.key { return key }
    }
    return nil
  }
}
