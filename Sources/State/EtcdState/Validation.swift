import Essentials
import AccessControl
import EtcdAPI

// The checks that etcd makes before a request reaches the log (server/etcdserver/api/v3rpc/key.go), in etcd's order.

extension RangeRequest {
  public func validate() throws(EtcdError) {
    if key.isEmpty { throw .emptyKey }
    if case .UNRECOGNIZED = sortOrder { throw .invalidSortOption }
    if case .UNRECOGNIZED = sortTarget { throw .invalidSortOption }
  }
}

extension PutRequest {
  public func validate() throws(EtcdError) {
    if key.isEmpty { throw .emptyKey }
    if ignoreValue && !value.isEmpty { throw .valueProvided }
    if ignoreLease && lease != 0 { throw .leaseProvided }
  }
}

extension DeleteRangeRequest {
  public func validate() throws(EtcdError) {
    if key.isEmpty { throw .emptyKey }
  }
}

extension TxnRequest {
  /// - Parameter maxOperations: etcd's `--max-txn-ops`.
  public func validate(maxOperations: Int) throws(EtcdError) {
    try checkOperations(atMost: maxOperations)
    try Writes.check(success)
    try Writes.check(failure)
  }

  /// Limits the number of operations. A nested transaction's limit is reduced by its parent's operation count.
  fileprivate func checkOperations(atMost limit: Int) throws(EtcdError) {
    let count = max(compare.count, success.count, failure.count)
    if count > limit {
      throw .tooManyOps.explained(
        cause: "the transaction has \(count) comparisons or operations, but at most \(limit) are allowed",
        remedy: "split the transaction")
    }
    for compare in compare where compare.key.isEmpty { throw .emptyKey }
    for operation in success { try operation.validate(atMost: limit - count) }
    for operation in failure { try operation.validate(atMost: limit - count) }
  }
}

extension RequestOp {
  fileprivate func validate(atMost limit: Int) throws(EtcdError) {
    switch request {
    case .requestRange(let range): try range.validate()
    case .requestPut(let put): try put.validate()
    case .requestDeleteRange(let deleteRange): try deleteRange.validate()
    case .requestTxn(let txn): try txn.checkOperations(atMost: limit)
    case nil: throw .keyNotFound  // etcd's error for an empty operation.
    }
  }
}

/// The keys written by a list of operations. A key must not be put twice, or put and deleted, because the result would
/// depend on the order. Both branches of a nested transaction may put the same key, since only one is taken.
private struct Writes {
  var puts: Set<Data> = []
  var deletes = KeyIntervals()

  static func check(_ operations: [RequestOp]) throws(EtcdError) {
    // Skip the common case of a single operation, which cannot conflict unless it is a nested transaction.
    let isNested = if case .requestTxn = operations.first?.request { true } else { false }
    if operations.count > 1 || isNested { _ = try Writes(of: operations) }  // Throws on a conflict.
  }

  init(of operations: [RequestOp]) throws(EtcdError) {
    for case .requestDeleteRange(let request) in operations.lazy.compactMap(\.request) {
      // An end of "\0" normally means no upper bound, but etcd's check takes it as a literal key. As in etcd, such a
      // delete therefore conflicts with no put, and the result depends on the order of the operations.
      deletes.insert(from: request.key, to: request.rangeEnd.isEmpty ? request.key + [0] : request.rangeEnd)
    }
    for case .requestTxn(let nested) in operations.lazy.compactMap(\.request) {
      let success = try Writes(of: nested.success)
      let failure = try Writes(of: nested.failure)
      for key in success.puts { try add(key) }
      for key in failure.puts where !success.puts.contains(key) { try add(key) }
      deletes.formUnion(success.deletes)
      deletes.formUnion(failure.deletes)
    }
    for case .requestPut(let request) in operations.lazy.compactMap(\.request) { try add(request.key) }
  }

  private mutating func add(_ key: Data) throws(EtcdError) {
    if deletes.covers(key: key) { throw .duplicateKey }
    guard puts.insert(key).inserted else { throw .duplicateKey }
  }
}
