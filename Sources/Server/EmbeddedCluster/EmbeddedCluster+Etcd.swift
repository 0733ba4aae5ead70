import EtcdAPI
import EtcdServer
import EtcdState
import SwiftProtobuf

/// The interface for a shell in the same process. It calls the cluster as root, through any node that can answer.
extension EmbeddedCluster: Etcd {
  /// The nodes' names.
  public var endpoints: [String] { registry.read { $0.slots.map(\.name) } }

  public func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let function = EtcdNode.function(for: rpc)
    let begin: CallStart<Response> = { node, then in function.answer(node, request, .root, then) }
    if request is MemberAddRequest, let node = try? anyRunningNode().node {
      try configuration.checkRoom(forDataOf: node, on: registry.read(\.membership.members.count) + 1)
    }
    let isSerializableRead = (request as? RangeRequest)?.serializable ?? false
    if let endpoint {
      let isKVCall = rpc.method.service == RPCs.range.method.service
      return try await call(at: endpoint, needsLeader: isKVCall && !isSerializableRead, begin)
    }
    if isSerializableRead { return try await callAnyNode(begin) }
    if let list = request as? MemberListRequest, !list.linearizable || !quorum.isReached {
      // Any running node can answer a non-linearizable request. The same holds without a quorum: the list can't change.
      return try await callAnyNode { $0.memberList(MemberListRequest(), by: .root, then: $1) } as! Response
    }
    return try await callLeader(rpc.method, begin)
  }

  public func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await callLeader(RPCs.leaseKeepAlive.method) { $0.leaseKeepAlive(request, by: .root, then: $1) }
  }

  public func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> {
    ResponseStream(try await call(at: endpoint, needsLeader: false) { $0.openSnapshot(by: .root, then: $1) })
  }

  public func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    let watch = try await ClusterWatch.open(request, on: self)
    return WatchStream(
      responses: ResponseStream(
        next: { () async throws(EtcdError) in try await watch.next() }, cancel: { watch.cancel() }),
      requestProgress: { () async throws(EtcdError) in watch.requestProgress() })
  }
}

extension EmbeddedCluster: MetricsSource {
  public func metrics(at endpoint: String) async throws(EtcdError) -> String {
    try await running(name(of: endpoint)).node.metrics(at: endpoint)
  }
}
