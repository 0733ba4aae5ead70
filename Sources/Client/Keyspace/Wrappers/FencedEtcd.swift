import Essentials
import EtcdAPI
import SwiftProtobuf

/// The key by which a client holds a lock or leads an election.
package struct Fence: Sendable {
  package let key: Data
  package let createRevision: Int64

  package init(_ kv: KeyValue) {
    key = kv.key
    createRevision = kv.createRevision
  }

  var condition: Compare {
    .with {
      $0.key = key
      $0.target = .create
      $0.createRevision = createRevision
    }
  }
}

/// Writes keys only while the session's locks are held. A suspended or disconnected client learns too late that it has
/// lost a lock, so each write becomes a transaction that also checks the locks. Requests that can't be sent that way
/// are preceded by a separate check.
package struct FencedEtcd: EtcdWrapper {
  package static let refusal = EtcdError(
    .failedPrecondition, "this session lost a lock that it was holding")

  package let base: any Etcd
  private let fences: [Fence]
  private let didLose: @Sendable (Fence) -> Void

  package init(_ base: any Etcd, fences: [Fence], didLose: @escaping @Sendable (Fence) -> Void) {
    self.base = base
    self.fences = fences
    self.didLose = didLose
  }

  /// Throws if a lock has been lost.
  package func check() async throws(EtcdError) {
    for fence in fences {
      let found = try await base.range(
        .with {
          $0.key = fence.key
          $0.keysOnly = true
        })
      if found.kvs.first?.createRevision == fence.createRevision { continue }
      didLose(fence)
      throw Self.refusal
    }
  }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard rpc.mayWrite(request) else { return try await base.call(rpc, request, at: endpoint) }
    switch request {
    case let put as PutRequest:
      let response = try await send(.with { $0.success = [.with { $0.requestPut = put }] })
      return response.flattenedResponses[0].responsePut as! Response
    case let deletion as DeleteRangeRequest:
      let response = try await send(.with { $0.success = [.with { $0.requestDeleteRange = deletion }] })
      return response.flattenedResponses[0].responseDeleteRange as! Response
    // Revoking is always allowed, so that the remaining locks can be released after one is lost.
    case is LeaseRevokeRequest: return try await base.call(rpc, request, at: endpoint)
    // A lost lock makes the failure branch run, so the lock conditions can be added only if that branch doesn't write.
    case let txn as TxnRequest where !TxnRequest.with({ $0.failure = txn.failure }).mayWrite:
      return try await send(txn) as! Response
    default:
      try await check()
      return try await base.call(rpc, request, at: endpoint)
    }
  }

  private func send(_ request: TxnRequest) async throws(EtcdError) -> TxnResponse {
    var request = request
    request.compare += fences.map(\.condition)
    let response = try await base.txn(request)
    if !response.succeeded { try await check() }  // Find out whether a lock or the caller's own condition failed.
    return response
  }
}

extension TxnResponse {
  /// All responses, with nested transactions flattened. Puts and deletions get the header they would have had alone.
  var flattenedResponses: [ResponseOp] {
    responses.flatMap { operation in
      var operation = operation
      switch operation.response {
      case .responsePut: operation.responsePut.header = header
      case .responseDeleteRange: operation.responseDeleteRange.header = header
      case .responseTxn(var nested):
        nested.header = header
        return nested.flattenedResponses
      default: break
      }
      return [operation]
    }
  }
}
