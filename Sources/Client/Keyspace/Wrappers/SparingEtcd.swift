import EtcdAPI
import SwiftProtobuf

/// Refuses the requests that could change a spared key.
package struct SparingEtcd: EtcdWrapper {
  package let base: any Etcd
  private let refusal: @Sendable (KeyRange) -> EtcdError?

  /// - Parameter refusal: gets each key or range that a request may change.
  package init(_ base: any Etcd, refusal: @escaping @Sendable (KeyRange) -> EtcdError?) {
    self.base = base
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
    try check(operation)
    return try await base.call(rpc, request, at: endpoint)
  }

  private func check(_ operation: RequestOp) throws(EtcdError) {
    switch operation.request {
    case .requestPut(let put): if let error = refusal(KeyRange(key: put.key)) { throw error }
    case .requestDeleteRange(let deletion): if let error = refusal(deletion.range) { throw error }
    case .requestTxn(let txn): for operation in txn.success + txn.failure { try check(operation) }
    case .requestRange, nil: break
    }
  }
}
