import EtcdAPI
import SwiftProtobuf

/// Sends the reads and writes of keys to one node of an embedded cluster.
///
/// Other requests still go to any node, so that the cluster can be inspected and repaired while this node is down.
package struct PinnedEtcd: EtcdWrapper {
  package let base: any Etcd
  package let node: String

  package init(base: any Etcd, node: String) {
    self.base = base
    self.node = node
  }

  package var changesReads: Bool { true }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard endpoint == nil, rpc.method.service == RPCs.range.method.service else {
      return try await base.call(rpc, request, at: endpoint)
    }
    do throws(EtcdError) {
      return try await base.call(rpc, request, at: node)
    } catch {
      guard error.code == .unavailable || !base.endpoints.contains(node) else { throw error }
      throw error.explained(
        remedy: "this session uses only \(node); use `connect all` to return to the whole cluster", run: error.commands)
    }
  }

  package func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    try await range(request)
  }
}
