import EtcdAPI

/// The largest transaction that a server and its proxies take, as far as their refusals have shown.
struct TransactionLimits: Sendable {
  /// The approximate encoded size of an operation or a condition without its key and value, in bytes.
  static let operationOverhead = 16

  /// The server's `--max-txn-ops`.
  var operations = ChangeWriter.defaultOperationsMax
  /// Well below the 1.5 MiB that etcd allows by default.
  var bytes = 1 << 20

  /// Halves the limit that a transaction has exceeded. Returns false if it has failed for another reason.
  @discardableResult
  mutating func shrink(after error: EtcdError, operations count: Int, bytes size: Int) -> Bool {
    if error.isTooLarge {
      bytes = min(bytes, size / 2)
    } else if error.is(.tooManyOps) {
      operations = min(operations, count / 2)
    } else {
      return false
    }
    return true
  }
}

extension ChangeWriter {
  /// True if a server with the default limits takes the changes, each with its condition, in one transaction.
  package static func fitsOneTransaction(_ changes: [KeyChange]) -> Bool {
    let limits = TransactionLimits()
    return changes.count <= limits.operations
      && changes.reduce(0) { $0 + ChangeSet.Step.guarded($1).size } <= limits.bytes
  }
}
