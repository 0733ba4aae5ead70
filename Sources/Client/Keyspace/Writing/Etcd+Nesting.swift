import EtcdAPI

extension Etcd {
  /// Sends a transaction, and nests it if it has too many operations or conditions.
  ///
  /// The flat form is always tried first, because etcd checks the quota even for a request with too many operations,
  /// whereas releases before 3.5.33, 3.6.14 and 3.7.1 don't count nested puts against the quota.
  ///
  /// - Parameter limit: the assumed `--max-txn-ops`, or nil to forbid nesting. Pass nil unless the caller has checked
  ///   the user's ``Rights``: etcd before 3.5.28 checks no permissions in nested transactions.
  func txn(
    conditions: [Compare] = [], operations: [RequestOp], nestingAbove limit: Int?
  ) async throws(EtcdError) -> TxnResponse {
    do throws(EtcdError) {
      return try await txn(
        .with {
          $0.compare = conditions
          $0.success = operations
        })
    } catch {
      guard error.is(.tooManyOps), let limit, max(conditions.count, operations.count) > limit,
        let nested = TxnRequest.nesting(conditions, operations, limit: limit)
      else { throw error }
      return try await txn(nested)
    }
  }
}

extension TxnRequest {
  /// Nests a transaction as shallowly as `limit` allows. etcd applies the limit to the sum of the operation counts
  /// along each nesting path, so by default two levels hold about 64 × 64 operations, and three 42 × 42 × 42.
  ///
  /// - Returns: nil if the operations don't fit at any depth.
  fileprivate static func nesting(_ conditions: [Compare], _ operations: [RequestOp], limit: Int) -> TxnRequest? {
    var depth = 2
    while limit / depth > 1 {
      let width = limit / depth
      let request = nesting(conditions, operations, depth: depth, width: width)
      let widthBelowTop = (depth - 1) * width
      if request.success.count + widthBelowTop <= limit { return request }
      depth += 1
    }
    return nil
  }

  /// Nests to a given depth. The first put stays at the top level, so that all releases refuse it during NOSPACE.
  ///
  ///     success:  [nested conditions]  [nested operations before]  first put  [nested operations after]
  private static func nesting(_ conditions: [Compare], _ operations: [RequestOp], depth: Int, width: Int) -> TxnRequest
  {
    func nestOnce(_ operations: some Collection<RequestOp>) -> [RequestOp] {
      Array(operations).chunks(of: width).map { group in .with { $0.requestTxn.success = group } }
    }
    let firstPut = operations.firstIndex { $0.put != nil } ?? 0
    var before = nestOnce(operations[..<firstPut])
    var after = nestOnce(operations[firstPut...].dropFirst())
    var request = TxnRequest()
    if conditions.count <= width {
      request.compare = conditions
    } else {
      before = conditions.chunks(of: width).map(abortUnless) + before
    }
    for _ in 2..<depth {
      before = nestOnce(before)
      after = nestOnce(after)
    }
    request.success = before + Array(operations[firstPut...].prefix(1)) + after
    return request
  }

  /// Returns a nested transaction that aborts the enclosing one unless all conditions hold. Its failure branch reads a
  /// revision that will never exist, so etcd fails the whole request with `futureRevision` before writing anything. The
  /// read must be nested, because members other than the one that was called skip top-level reads.
  private static func abortUnless(_ conditions: [Compare]) -> RequestOp {
    let refusal = RequestOp.with {
      $0.requestRange = .with {
        $0.key = conditions[0].key
        $0.revision = .max
      }
    }
    return .with {
      $0.requestTxn.compare = conditions
      $0.requestTxn.failure = [refusal]
    }
  }
}
