import Essentials
import EtcdAPI

/// Sends puts and deletions of single keys together, and in order. One transaction is in progress at a time, so that no
/// write is made after one that has failed. A transaction that is refused is halved until the write that causes it goes
/// alone.
package struct WriteQueue: Sendable {
  /// A larger transaction would keep the server's other clients waiting.
  private static let countMax = 2048

  private var operations: ArraySlice<RequestOp> = []
  private var keys: KeySet = []
  private var size = 0
  private var limits = TransactionLimits()
  /// The number of writes to try next.
  private var window = countMax
  /// Whether the client may write all keys. Asked again for each batch, as a script can change its user or the roles.
  private var hasAllRights: Bool?
  /// The leases with which the server has accepted a put of this batch.
  private var permittedLeases: Set<Int64> = []
  private var pace = Pace()
  private var room = QuotaRoom()

  package init() {}

  /// A transaction may name a key only once.
  package func hasRoom(for operation: RequestOp) -> Bool {
    operations.isEmpty
      || operations.count < Self.countMax && size + operation.size <= min(pace.bytes, limits.bytes)
        && !keys.contains(operation.key)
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
  /// - Returns: their number, and their responses or the error. A refusal is that of a single write.
  package mutating func sendNext(on etcd: any Etcd) async -> (count: Int, result: Result<[ResponseOp], EtcdError>) {
    while true {
      let some = Array(operations.prefix(await nextCount(on: etcd)))
      let start = ContinuousClock.now
      let limit = limits.operations
      let size = some.reduce(0) { $0 + $1.size }
      let result = await uncancelledOutcome { () async throws(EtcdError) in try await Self.send(some, limit, etcd) }
      switch result {
      case .failure(let error) where some.count > 1 && error.isRefusal:
        // A nested transaction has more operations than the limit that it was made for.
        limits.shrink(after: error, operations: min(limit, some.count), bytes: size)
        if !error.is(.tooManyOps) { window = some.count / 2 }
        continue
      case .failure: break
      case .success:
        if let lease = some.first?.put?.lease { permittedLeases.insert(lease) }
        window = min(2 * window, Self.countMax)
        pace.learn(that: size, took: .now - start)
      }
      operations.removeFirst(some.count)
      return (some.count, result)
    }
  }

  /// The number of writes to send together. Without all ``Rights``, only those of which every release checks all
  /// permissions in a transaction.
  private mutating func nextCount(on etcd: any Etcd) async -> Int {
    let limit = limits.operations
    let checked = operations.prefix(limit).prefix { operation in
      operation.put.map { !$0.prevKv && ($0.lease == 0 || permittedLeases.contains($0.lease)) } ?? true
    }
    let count = max(1, checked.count)
    if hasAllRights == nil, count < operations.count {
      hasAllRights = (try? await Rights(of: nil, on: etcd))?.isUnknown == false
    }
    // Two levels of nesting hold this many.
    let nestedCapacity = max(limit, (limit / 2 - 2) * (limit / 2))
    let most = min(window, hasAllRights == true ? nestedCapacity : count)
    return await room.take(from: operations.prefix(most), on: etcd)
  }

  private static func send(_ operations: [RequestOp], _ limit: Int, _ etcd: any Etcd) async throws(EtcdError)
    -> [ResponseOp]
  {
    guard operations.count == 1 else {
      return try await etcd.txn(operations: operations, nestingAbove: limit).ownResponses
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
  /// One write of a queue, for `undo`. Nil if it has changed nothing.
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
