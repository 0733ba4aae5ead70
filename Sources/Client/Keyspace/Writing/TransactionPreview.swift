import Essentials
import EtcdAPI

/// A transaction's changes at one revision, and a request that makes exactly these changes or none. The transaction
/// must compare only single keys, and contain no nested one.
package struct TransactionPreview: Sendable {
  package let changes: ChangeSet
  /// True if the comparisons hold.
  package let holds: Bool
  private let etcd: any Etcd
  private let revision: Int64
  private let operations: [RequestOp]
  /// The keys that are compared or put, with their state at `revision`.
  private let keys: [KeyChange]
  private let deletedRanges: [KeyRange]

  package init(of request: TxnRequest, on etcd: any Etcd) async throws(EtcdError) {
    let revision = try await etcd.currentRevision()
    let compared = try await etcd.pairs(of: request.compare.map(\.key), at: revision)
    holds = request.compare.allSatisfy { $0.holds(for: compared[$0.key]) }
    operations = holds ? request.success : request.failure
    var puts = [PutRequest]()
    var ranges = [KeyRange]()
    for operation in operations {
      switch operation.request {
      case .requestPut(let put): puts.append(put)
      case .requestDeleteRange(let deletion): ranges.append(deletion.range)
      default: break
      }
    }
    let old = try await etcd.pairs(of: puts.map(\.key), at: revision)
    let written = puts.map { put in
      let value = put.ignoreValue ? old[put.key]?.value ?? Data() : put.value
      let lease = put.ignoreLease ? old[put.key]?.lease ?? 0 : put.lease
      return KeyChange(key: put.key, old: old[put.key], new: KeyValue(put.key, value, lease: lease))
    }
    changes = ChangeSet { [ranges] emit in
      for change in written { try await emit(ChangeSet.Step(changes: [change])) }
      try await ChangeSet.deleting(ranges, on: etcd, at: revision).walk(emit)
    }
    keys = request.compare.map { KeyChange(key: $0.key, old: compared[$0.key]) } + written
    self.etcd = etcd
    self.revision = revision
    deletedRanges = ranges
  }

  /// A request that applies the previewed branch only if none of its keys has been added or changed since the preview.
  package var guarded: TxnRequest {
    let unchanged = deletedRanges.map { range in
      Compare(range) {
        $0.target = .mod
        $0.result = .less
        $0.modRevision = revision + 1
      }
    }
    return .with {
      $0.compare = keys.map(\.condition) + unchanged
      $0.success = operations
    }
  }

  /// True if the deleted values, which ``changes`` omits, total more than `limit` bytes.
  package func deletedValuesExceed(_ limit: Int) async throws(EtcdError) -> Bool {
    // Skip the scan if the whole database is within the limit.
    guard await etcd.mayBeLarger(than: limit) else { return false }
    var size = 0
    for range in deletedRanges {
      var scan = KeyScan(range, on: etcd, at: revision)
      while let page = try await scan.next() {
        size += page.reduce(0) { $0 + $1.value.count }
        if size > limit { return true }
      }
    }
    return false
  }

  /// A key that keeps ``guarded`` from succeeding; nil if there is none.
  package func changedKey() async throws(EtcdError) -> Data? {
    let now = try await etcd.pairs(of: keys.map(\.key))
    if let changed = keys.first(where: { $0.old?.modRevision != now[$0.key]?.modRevision }) { return changed.key }
    let requests = deletedRanges.map { range in
      RangeRequest(range) {
        $0.minModRevision = revision + 1
        $0.limit = 1
        $0.keysOnly = true
      }
    }
    return try await etcd.ranges(requests).compactMap(\.kvs.first).first?.key
  }
}

extension Etcd {
  /// False only if a member promptly reports a database of at most this many bytes.
  package func mayBeLarger(than limit: Int) async -> Bool {
    let status = await CommandTimeout.$current.withValue(.milliseconds(500)) {
      try? await self.call(RPCs.status, StatusRequest(), at: nil)
    }
    guard let status, status.dbSize > 0 else { return true }
    return status.dbSize > limit
  }
}
