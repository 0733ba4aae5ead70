import EtcdAPI
import SwiftProtobuf

/// Refuses every call that could change the cluster. It is a safety net for dry runs and read-only commands.
package struct ReadOnlyEtcd: EtcdWrapper {
  package let base: any Etcd

  package init(_ base: any Etcd) { self.base = base }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    if rpc.mayWrite(request) { throw refusal(of: rpc.method) }
    return try await base.call(rpc, request, at: endpoint)
  }

  package func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    throw refusal(of: RPCs.leaseKeepAlive.method)
  }

  private func refusal(of method: EtcdMethod) -> EtcdError {
    EtcdError(
      .failedPrecondition, "the \(method.name) request was not sent, because this command is only allowed to read")
  }
}

extension RPC {
  /// True if the request can change the cluster. For some methods, such as `Txn`, that depends on its contents.
  package func mayWrite(_ request: Request) -> Bool {
    if method.effect == .reads { return false }
    return switch request {
    case let request as TxnRequest: request.mayWrite
    case let request as AlarmRequest: request.action != .get
    case let request as DowngradeRequest: request.action != .validate
    default: true
    }
  }
}

extension TxnRequest {
  package var mayWrite: Bool {
    [success, failure].joined().contains { operation in
      switch operation.request {
      case .requestPut, .requestDeleteRange: true
      case .requestTxn(let nested): nested.mayWrite
      case .requestRange, nil: false
      }
    }
  }
}
