import Essentials
import EtcdAPI

/// Batches puts and deletions of single keys into transactions, keeping their order. One transaction is in flight at a
/// time, so that nothing is written after a failure. A refused transaction is halved repeatedly to isolate the write
/// that causes the refusal.
package struct WriteQueue: Sendable {
  /// The maximum number of writes in a batch. A larger transaction would keep the server's other clients waiting.
  private static let countMax = 2048

  private var operations: ArraySlice<RequestOp> = []
  private var keys: KeySet = []
  private var size = 0
  private var limits = TransactionLimits()
  /// The maximum number of writes to send next. It shrinks after a refusal, and doubles after a success.
  private var window = countMax
  /// Whether the client may write all keys. Asked again for each batch, as a script can change its user or the roles.
  private var hasAllRights: Bool?
  /// The leases with which the server has accepted a put of this batch.
  private var permittedLeases: Set<Int64> = []
  private var pace = Pace()
  private var quotaRoom = QuotaRoom()

  package init() {}

  /// True if the operation fits into the current batch, and the batch doesn't already write its key.
  package func hasRoom(for operation: RequestOp) -> Bool {
    if operations.isEmpty { return true }
    let fits = operations.count < Self.countMax && size + operation.size <= min(pace.bytes, limits.bytes)
    return fits && !keys.contains(operation.key)
  }

  package mutating func add(_ operation: RequestOp) {
    if operations.isEmpty {
      operations = []
      keys = []
      size = 0
      hasAllRights = nil
      permittedLeases = []
    }
    operations.append(operation)
    keys.insert(HashedKey(operation.key))
    size += operation.size
  }

  /// Sends the first writes, and removes them.
  ///
  /// - Returns: the number of writes sent, and their responses or the error. A refusal always concerns a single write.
  package mutating func sendNext(on etcd: any Etcd) async -> (count: Int, result: Result<[ResponseOp], EtcdError>) {
    while true {
      let batch = Array(operations.prefix(await nextCount(on: etcd)))
      let start = ContinuousClock.now
      let limit = limits.operations
      let size = batch.reduce(0) { $0 + $1.size }
      let result = await uncancelledOutcome { () async throws(EtcdError) in try await Self.send(batch, limit, etcd) }
      switch result {
      case .failure(let error) where batch.count > 1 && error.isRefusal:
        // Pass at most `limit` as the count to halve, because half of a nested batch could still exceed `limit`.
        limits.shrink(after: error, operations: min(limit, batch.count), bytes: size)
        if !error.is(.tooManyOps) { window = batch.count / 2 }
        continue
      case .failure: break
      case .success:
        if let lease = batch.first?.put?.lease { permittedLeases.insert(lease) }
        window = min(2 * window, Self.countMax)
        pace.learn(that: size, took: .now - start)
      }
      operations.removeFirst(batch.count)
      return (batch.count, result)
    }
  }

  /// The number of writes to send together. Older etcd releases skip some permission checks in transactions (see
  /// ``Rights``), so for a restricted user, only writes that every release checks are batched.
  private mutating func nextCount(on etcd: any Etcd) async -> Int {
    let limit = limits.operations
    // Every release checks a deletion, and a put without `prevKv` whose lease, if any, is known to be permitted.
    let serverChecked = operations.prefix(limit).prefix { operation in
      guard let put = operation.put else { return true }
      return !put.prevKv && (put.lease == 0 || permittedLeases.contains(put.lease))
    }
    let serverCheckedCount = max(1, serverChecked.count)
    if hasAllRights == nil, serverCheckedCount < operations.count {
      let rights = try? await Rights(of: nil, on: etcd)
      if case .all? = rights { hasAllRights = true } else { hasAllRights = false }
    }
    // A nested transaction holds limit/2 groups of limit/2 writes. Subtract two groups: the first put stays at the top
    // level, where it takes the place of one group and may split another in two.
    let nestedCapacity = max(limit, (limit / 2 - 2) * (limit / 2))
    let batchMax = min(window, hasAllRights == true ? nestedCapacity : serverCheckedCount)
    return await quotaRoom.take(from: operations.prefix(batchMax), on: etcd)
  }

  private static func send(_ operations: [RequestOp], _ limit: Int, _ etcd: any Etcd) async throws(EtcdError)
    -> [ResponseOp]
  {
    guard operations.count == 1 else {
      return try await etcd.txn(operations: operations, nestingAbove: limit).flattenedResponses
    }
    var response = ResponseOp()
    if let put = operations[0].put {
      response.responsePut = try await etcd.put(put)
    } else {
      response.responseDeleteRange = try await etcd.deleteRange(operations[0].requestDeleteRange)
    }
    return [response]
  }
}

extension RequestOp {
  fileprivate var key: Data { writtenRange?.key ?? Data() }

  fileprivate var size: Int {
    let content = if let put { put.key.count + put.value.count } else { key.count }
    return content + TransactionLimits.operationOverhead
  }
}

extension RecordedWrite {
  /// Records one write of a queue for `undo`. Returns nil if the write has changed nothing.
  ///
  /// - Parameter response: nil if no answer came.
  package init?(title: String, of operation: RequestOp, _ response: ResponseOp?) {
    self.init(title: title)
    switch response?.response {
    case .responsePut(let put):
      commits = [Commit(revision: put.header.revision)]
      commits[0].add(operation.requestPut)
    case .responseDeleteRange(let deletion):
      if deletion.deleted == 0 { return nil }
      commits = [Commit(revision: deletion.header.revision)]
      commits[0].deletions.append(operation.key)
    default: obstacle = .unknownOutcome
    }
  }
}
