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
        let nested = TxnRequest(nesting: conditions, operations, limit: limit)
      else { throw error }
      return try await txn(nested)
    }
  }
}

extension TxnRequest {
  /// `--max-txn-ops` limits the sum of the widths on a path from the top, so two levels hold about 64 × 64 operations,
  /// and three 42 × 42 × 42.
  ///
  /// The first put stays at the top, where every release sees it. All members then refuse the whole during NOSPACE.
  ///
  /// A condition that fails in a nested transaction only chooses its other branch. That branch reads a revision that
  /// will never exist. etcd checks such reads before it writes anything, and refuses the whole with `futureRevision`.
  /// The read must be nested: etcd's other members drop those at the top.
  ///
  /// Nil if they don't fit.
  fileprivate init?(nesting conditions: [Compare], _ operations: [RequestOp], limit: Int) {
    self.init()
    let top = operations.firstIndex { $0.put != nil } ?? 0
    for depth in 2... {
      let width = limit / depth
      guard width > 1 else { return nil }
      func groups(_ some: some Collection<RequestOp>) -> [RequestOp] { Array(some).chunks(of: width).map(Self.group) }
      compare = conditions.count <= width ? conditions : []
      var before = (compare.isEmpty ? conditions.chunks(of: width).map(Self.check) : []) + groups(operations[..<top])
      var after = groups(operations[top...].dropFirst())
      for _ in 2..<depth {
        before = groups(before)
        after = groups(after)
      }
      success = before + operations[top...].prefix(1) + after
      if success.count + (depth - 1) * width <= limit { return }
    }
  }

  private static func group(_ operations: [RequestOp]) -> RequestOp { .with { $0.requestTxn.success = operations } }

  private static func check(_ conditions: [Compare]) -> RequestOp {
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
