import Essentials
import EtcdAPI
import SwiftProtobuf

/// A set of keys that must not be changed.
package struct SparedKeys: Sendable {
  /// In ascending order.
  package let keys: [Data]

  package init(_ keys: [Data]) { self.keys = KeySet(keys: keys).sortedKeys }

  package func first(in range: KeyRange) -> Data? {
    var candidates = keys[...]
    var end = keys.endIndex
    while candidates.startIndex < end {
      let middle = (candidates.startIndex + end) / 2
      if keys[middle].lexicographicallyPrecedes(range.key) { candidates = keys[(middle + 1)...] } else { end = middle }
    }
    return candidates.first.flatMap { range.contains($0) ? $0 : nil }
  }

  fileprivate func first(changedBy operation: RequestOp) -> Data? {
    switch operation.request {
    case .requestPut(let put): first(in: KeyRange(key: put.key))
    case .requestDeleteRange(let deletion): first(in: deletion.range)
    case .requestTxn(let txn): (txn.success + txn.failure).lazy.compactMap(first(changedBy:)).first
    case .requestRange, nil: nil
    }
  }
}

/// Refuses the requests that could change a spared key.
package struct SparingEtcd: EtcdWrapper {
  package let base: any Etcd
  private let spared: SparedKeys
  private let refusal: @Sendable (_ key: Data) -> EtcdError

  package init(_ base: any Etcd, sparing spared: SparedKeys, refusal: @escaping @Sendable (_ key: Data) -> EtcdError) {
    self.base = base
    self.spared = spared
    self.refusal = refusal
  }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    var operation = RequestOp()
    switch request {
    case let put as PutRequest: operation.requestPut = put
    case let deletion as DeleteRangeRequest: operation.requestDeleteRange = deletion
    case let txn as TxnRequest: operation.requestTxn = txn
    default: break
    }
    if let key = spared.first(changedBy: operation) { throw refusal(key) }
    return try await base.call(rpc, request, at: endpoint)
  }
}
