import EtcdAPI

extension Etcd {
  /// Sends a transaction, and nests it if it has too many operations or conditions.
  ///
  /// etcd before 3.5.33, 3.6.14 and 3.7.1 counts no nested put against its quota. It checks the quota before the number
  /// of operations, so the flat form goes first.
  ///
  /// - Parameter limit: the server's `--max-txn-ops`, as far as it is known. Nil unless ``Rights`` permit all of the
  ///   transaction: etcd before 3.5.28 checks no permissions in nested ones.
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
  /// `--max-txn-ops` limits the sum of the widths on a path from the top, so two levels hold about 64 × 64 operations,
  /// and three 42 × 42 × 42.
  ///
  /// - Returns: nil if they don't fit at any depth.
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

  /// The first put stays at the top, where every release sees it. All members then refuse the whole during NOSPACE.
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

  /// A condition that fails in a nested transaction only chooses its other branch. That branch reads a revision that
  /// will never exist. etcd checks such reads before it writes anything, and refuses the whole with `futureRevision`.
  /// The read must be nested: etcd's other members drop those at the top.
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
