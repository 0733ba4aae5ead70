import Essentials
import EtcdAPI
import MVCC

extension ClusterState {
  /// About how many keys applying a command would read or write, and at least 1. Doesn't visit those keys.
  public func effort(of command: LogCommand) -> Int {
    switch command {
    case .deleteRange(let request): effort(request.key, request.rangeEnd)
    case .txn(let request): effort(of: request)
    case .leaseRevoke(let request): 1 + store.keyCount(of: request.id)
    default: 1
    }
  }

  /// A transaction's effort. It includes both branches, because choosing between them would mean running the compares.
  private func effort(of request: TxnRequest) -> Int {
    request.compare.reduce(1) { $0 + effort($1.key, $1.rangeEnd) } + effort(of: request.success)
      + effort(of: request.failure)
  }

  private func effort(of operations: [RequestOp]) -> Int {
    operations.reduce(0) { total, operation in
      switch operation.request {
      // The keys of a past revision can't be counted quickly, so assume that there are very many.
      case .requestRange(let range) where range.revision > 0 && !range.rangeEnd.isEmpty: total + Int(Int32.max)
      case .requestRange(let range): total + effort(range.key, range.rangeEnd)
      case .requestDeleteRange(let deletion): total + effort(deletion.key, deletion.rangeEnd)
      case .requestTxn(let nested): total + effort(of: nested)
      case .requestPut, nil: total + 1
      }
    }
  }

  private func effort(_ key: Data, _ rangeEnd: Data) -> Int {
    if rangeEnd.isEmpty { return 1 }
    let found = try? store.range(KeyRange(key: key, rangeEnd: rangeEnd), countOnly: true)
    return 1 + (found?.count ?? 0)
  }
}
