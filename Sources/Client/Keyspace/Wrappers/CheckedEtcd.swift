import EtcdAPI
import SwiftProtobuf

/// Fails a read whose response has fewer keys than the server has counted, so that no command takes a part of a range
/// for the whole.
package struct CheckedEtcd: EtcdWrapper {
  package let base: any Etcd

  package init(_ base: any Etcd) { self.base = base }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let response = try await base.call(rpc, request, at: endpoint)
    // Comparing types is much faster than a cast that fails, and every call comes through here.
    if Request.self == RangeRequest.self {
      try Self.check(response as! RangeResponse, to: request as! RangeRequest)
    } else if Request.self == TxnRequest.self {
      try Self.check(response as! TxnResponse, to: request as! TxnRequest)
    }
    return response
  }

  package func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    let response = try await base.rangeInParts(request)
    try Self.check(response, to: request)
    return response
  }

  private static func check(_ response: RangeResponse, to request: RangeRequest) throws(EtcdError) {
    // Skip a filtered read, because etcd counts the keys before it filters them.
    let isFiltered =
      request.minModRevision != 0 || request.maxModRevision != 0 || request.minCreateRevision != 0
      || request.maxCreateRevision != 0
    if request.countOnly || isFiltered { return }
    let expected = response.more && request.limit > 0 ? min(request.limit, response.count) : response.count
    try EtcdError.checkComplete(response.kvs.count, of: Int(expected))
  }

  private static func check(_ response: TxnResponse, to request: TxnRequest) throws(EtcdError) {
    for (operation, result) in zip(response.succeeded ? request.success : request.failure, response.responses) {
      switch operation.request {
      case .requestRange(let read): try check(result.responseRange, to: read)
      case .requestTxn(let nested): try check(result.responseTxn, to: nested)
      default: break
      }
    }
  }
}

extension EtcdError {
  /// Throws if a read has received fewer keys than the server has counted for it.
  static func checkComplete(_ received: Int, of counted: Int) throws(EtcdError) {
    guard received < counted else { return }
    throw EtcdError(
      .dataLoss, "the read is incomplete: the server returned only \(received) of \(counted) keys",
      cause: "the server, or a proxy in front of it, left out keys that it had counted",
      remedy: "connect directly to an etcd member; if this happens there too, check the cluster with `health`")
  }
}
