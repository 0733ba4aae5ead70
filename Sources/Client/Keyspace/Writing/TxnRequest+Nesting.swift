import EtcdAPI

extension TxnRequest {
  /// A transaction with more operations and conditions than `--max-txn-ops`. That limits the sum of the widths on a path
  /// from the top, so two levels hold 64 × 64 operations, and three 42 × 42 × 42.
  ///
  /// A condition that fails in a nested transaction only chooses its other branch. That branch reads a revision that will
  /// never exist. etcd checks such reads before it writes anything, and refuses the whole with `futureRevision`.
  ///
  /// Nil if they don't fit.
  init?(conditions: [Compare] = [], operations: [RequestOp], limit: Int) {
    self.init()
    if Swift.max(conditions.count, operations.count) <= limit {
      (compare, success) = (conditions, operations)
      return
    }
    for depth in 2... {
      let width = limit / depth
      guard width > 1 else { return nil }
      compare = conditions.count <= width ? conditions : []
      success = compare.isEmpty ? conditions.chunks(of: width).map(Self.check) : []
      success += operations.chunks(of: width).map(Self.group)
      for _ in 2..<depth { success = success.chunks(of: width).map(Self.group) }
      if success.count <= width { return }
    }
  }

  private static func group(_ operations: [RequestOp]) -> RequestOp { .with { $0.requestTxn.success = operations } }

  private static func check(_ conditions: [Compare]) -> RequestOp {
    let refusal = RequestOp.with { $0.requestRange = .with { ($0.key, $0.revision) = (conditions[0].key, .max) } }
    return .with { ($0.requestTxn.compare, $0.requestTxn.failure) = (conditions, [refusal]) }
  }
}
