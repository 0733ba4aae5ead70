import Essentials
import EtcdAPI
import MVCC

extension ClusterState {
  /// The approximate memory of the keys and values in the reply to a command. Copies none of them.
  public func memoryByteCount(ofReplyTo command: LogCommand, by caller: Caller) -> Int {
    do { try checkPermission(for: command, of: caller) } catch { return 0 }
    switch command {
    case .deleteRange(let request) where request.prevKv: return memoryByteCount(from: request.key, to: request.rangeEnd)
    case .txn(let request):
      var puts: [PutRequest] = []
      return memoryByteCount(ofReplyTo: request, after: &puts)
    default: return 0
    }
  }

  /// - Parameter puts: the transaction's earlier puts, which its ranges see.
  private func memoryByteCount(ofReplyTo request: TxnRequest, after puts: inout [PutRequest]) -> Int {
    var total = 0
    for operation in request.compare.allSatisfy(holds) ? request.success : request.failure {
      switch operation.request {
      case .requestRange(let range) where !range.countOnly:
        total += (try? find(range, countsRest: false))?.memoryByteCount ?? 0
        let keys = MVCC.KeyRange(key: range.key, rangeEnd: range.rangeEnd)
        for put in puts where put.key.withUnsafeBytes(keys.contains) { total += Int(put.quotaCost) }
      case .requestPut(let put):
        puts.append(put)
        if put.prevKv { total += memoryByteCount(from: put.key, to: Data()) }
      case .requestDeleteRange(let deletion) where deletion.prevKv:
        total += memoryByteCount(from: deletion.key, to: deletion.rangeEnd)
      case .requestTxn(let nested): total += memoryByteCount(ofReplyTo: nested, after: &puts)
      default: break
      }
    }
    return total
  }

  private func memoryByteCount(from key: Data, to rangeEnd: Data) -> Int {
    (try? find(.with { ($0.key, $0.rangeEnd) = (key, rangeEnd) }))?.memoryByteCount ?? 0
  }
}

extension LogCommand {
  /// False if the reply has at most one key, and so is no larger than a request.
  public var mayReturnSeveralKeys: Bool {
    switch self {
    case .deleteRange(let request): request.prevKv && !request.rangeEnd.isEmpty
    case .txn(let request): request.returnedKeyCount > 1
    default: false
    }
  }
}

extension TxnRequest {
  /// The most keys that the reply can have, where a range counts as two.
  fileprivate var returnedKeyCount: Int {
    func count(in operations: [RequestOp]) -> Int {
      operations.reduce(0) { total, operation in
        switch operation.request {
        case .requestRange(let range) where !range.countOnly:
          total + (range.rangeEnd.isEmpty || range.limit == 1 ? 1 : 2)
        case .requestPut(let put) where put.prevKv: total + 1
        case .requestDeleteRange(let deletion) where deletion.prevKv: total + (deletion.rangeEnd.isEmpty ? 1 : 2)
        case .requestTxn(let nested): total + nested.returnedKeyCount
        default: total
        }
      }
    }
    return max(count(in: success), count(in: failure))
  }
}
