import Essentials
import EtcdAPI
import MVCC

extension ClusterState {
  /// Applies a transaction in three steps: evaluates all compares, nested ones too, on the state before it; checks
  /// everything that may fail; performs the operations as one revision.
  ///
  /// `branches` records whether the compares held, for this transaction and each nested one in depth-first order.
  mutating func txn(_ request: TxnRequest, returnsKeys: Bool) throws(EtcdError) -> TxnResponse {
    var branches: [Bool] = []
    chooseBranches(request, into: &branches)
    var remainingBranches = branches[...]
    let hasPutThatKeepsOldData = try checkOperations(request, branches: &remainingBranches)

    // Only a put with `ignoreValue` or `ignoreLease` can still fail, if a nested transaction deletes its key first.
    // Keep a copy of the store to roll back to in that case.
    let rollbackStore = hasPutThatKeepsOldData ? store : nil
    remainingBranches = branches[...]
    do throws(EtcdError) {
      var response = try perform(request, branches: &remainingBranches, returnsKeys: returnsKeys)
      response.header.revision = store.readRevision
      return response
    } catch {
      if let rollbackStore { store = rollbackStore }
      throw error
    }
  }

  /// Performs a read-only transaction without changing the state.
  public func readOnlyTxn(_ request: TxnRequest) throws(EtcdError) -> TxnResponse {
    var copy = self
    return try copy.txn(request, returnsKeys: true)
  }

  // MARK: Compares

  private func chooseBranches(_ request: TxnRequest, into branches: inout [Bool]) {
    let succeeded = request.compare.allSatisfy(holds)
    branches.append(succeeded)
    for operation in succeeded ? request.success : request.failure {
      if case .requestTxn(let nested) = operation.request { chooseBranches(nested, into: &branches) }
    }
  }

  func holds(_ compare: Compare) -> Bool {
    guard let records = try? store.range(KeyRange(key: compare.key, rangeEnd: compare.rangeEnd)).records else {
      return false
    }
    // For a missing key, every compare of the value fails, and the revisions, version and lease count as 0.
    if records.isEmpty { return compare.target != .value && compare.holds(for: nil) }
    return records.allSatisfy { compare.holds(for: $0) }
  }

  // MARK: Checks

  /// Checks the operations of the branches to take: puts first, then ranges.
  /// - Returns: whether one of them is a put that keeps the old value or lease.
  private func checkOperations(_ request: TxnRequest, branches: inout ArraySlice<Bool>) throws(EtcdError) -> Bool {
    var puts: [PutRequest] = []
    var ranges: [RangeRequest] = []
    Self.collect(request, branches: &branches, puts: &puts, ranges: &ranges)
    var hasPutThatKeepsOldData = false
    for put in puts {
      if put.ignoreValue || put.ignoreLease {
        hasPutThatKeepsOldData = true
        if put.key.withUnsafeBytes({ store.current($0) }) == nil { throw .keyNotFound }
      }
      try checkLease(put.lease)
    }
    for range in ranges where range.revision != 0 {
      if range.revision > store.revision {
        throw EtcdError(RevisionError.future(current: store.revision), wanted: range.revision)
      }
      if range.revision < store.compactedRevision {
        throw EtcdError(RevisionError.compacted(oldest: store.compactedRevision), wanted: range.revision)
      }
    }
    return hasPutThatKeepsOldData
  }

  private static func collect(
    _ request: TxnRequest, branches: inout ArraySlice<Bool>, puts: inout [PutRequest], ranges: inout [RangeRequest]
  ) {
    for operation in branches.removeFirst() ? request.success : request.failure {
      switch operation.request {
      case .requestPut(let put): puts.append(put)
      case .requestRange(let range): ranges.append(range)
      case .requestTxn(let nested): collect(nested, branches: &branches, puts: &puts, ranges: &ranges)
      case .requestDeleteRange, nil: break
      }
    }
  }

  // MARK: Operations

  private mutating func perform(
    _ request: TxnRequest, branches: inout ArraySlice<Bool>, returnsKeys: Bool
  ) throws(EtcdError) -> TxnResponse {
    var response = TxnResponse()
    response.succeeded = branches.removeFirst()
    for operation in response.succeeded ? request.success : request.failure {
      var answer = ResponseOp()
      switch operation.request {
      // Skipping a range hides no error, because `checkOperations` has checked its revision.
      case .requestRange(let range): answer.responseRange = returnsKeys ? try self.range(range) : RangeResponse()
      case .requestPut(let put): answer.responsePut = try self.put(put, checkingLease: false, returnsKeys: returnsKeys)
      case .requestDeleteRange(let deleteRange):
        answer.responseDeleteRange = self.deleteRange(deleteRange, returnsKeys: returnsKeys)
      case .requestTxn(let nested):
        var nestedResponse = try perform(nested, branches: &branches, returnsKeys: returnsKeys)
        // etcd returns an empty header for a nested transaction.
        nestedResponse.header = ResponseHeader()
        answer.responseTxn = nestedResponse
      case nil: break
      }
      response.responses.append(answer)
    }
    return response
  }
}

extension Compare {
  /// Whether a key satisfies the compare.
  /// - Parameter record: nil for a missing key, whose numbers are all 0. Must not be nil if the target is `.value`.
  func holds(for record: Record?) -> Bool {
    let order: Int
    switch target {
    case .value:
      order = value.withUnsafeBytes { wanted in
        record!.withValue { actual in
          if actual.lexicographicallyPrecedes(wanted) { return -1 }
          return actual.elementsEqual(wanted) ? 0 : 1
        }
      }
    case .create: order = Self.order(record?.createRevision, createRevision)
    case .mod: order = Self.order(record?.modRevision, modRevision)
    case .version: order = Self.order(record?.version, version)
    case .lease: order = Self.order(record?.lease, lease)
    // etcd treats unknown targets as equal.
    case .UNRECOGNIZED: order = 0
    }
    switch result {
    case .equal: return order == 0
    case .notEqual: return order != 0
    case .greater: return order > 0
    case .less: return order < 0
    case .UNRECOGNIZED: return true
    }
  }

  private static func order(_ actual: Int64?, _ wanted: Int64) -> Int {
    let actual = actual ?? 0
    if actual < wanted { return -1 }
    return actual == wanted ? 0 : 1
  }
}

extension TxnRequest {
  /// Whether either branch has a put, including nested transactions.
  var containsPut: Bool {
    (success + failure).contains {
      switch $0.request {
      case .requestPut: true
      case .requestTxn(let nested): nested.containsPut
      default: false
      }
    }
  }

  /// Whether both branches have only range requests, so that the transaction needs no log entry.
  public var isReadOnly: Bool {
    func isRange(_ operation: RequestOp) -> Bool { if case .requestRange = operation.request { true } else { false } }
    return success.allSatisfy(isRange) && failure.allSatisfy(isRange)
  }
}
