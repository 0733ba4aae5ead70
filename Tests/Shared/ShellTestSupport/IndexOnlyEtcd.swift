import EtcdAPI
import Keyspace
import SwiftProtobuf

/// A node that answers `keysOnly` as etcd 3.7 does: from its index, which has no leases.
struct IndexOnlyEtcd: EtcdWrapper {
  let base: any Etcd

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let response = try await base.call(rpc, request, at: endpoint)
    switch (request, response) {
    case (let request as RangeRequest, let found as RangeResponse): return Self.answer(request, found) as! Response
    case (let request as TxnRequest, let done as TxnResponse): return Self.answer(request, done) as! Response
    default: return response
    }
  }

  private static func answer(_ request: RangeRequest, _ response: RangeResponse) -> RangeResponse {
    var response = response
    if request.keysOnly { for index in response.kvs.indices { response.kvs[index].lease = 0 } }
    return response
  }

  private static func answer(_ request: TxnRequest, _ response: TxnResponse) -> TxnResponse {
    var response = response
    for (index, operation) in (response.succeeded ? request.success : request.failure).enumerated() {
      guard case .requestRange(let range) = operation.request else { continue }
      response.responses[index].responseRange = answer(range, response.responses[index].responseRange)
    }
    return response
  }
}
