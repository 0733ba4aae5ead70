import EtcdAPI
import EtcdClient

/// An ``Etcd`` that passes everything on to another one, except for the calls that it implements.
protocol EtcdWrapper: Etcd {
  var base: any Etcd { get }
}

extension EtcdWrapper {
  var endpoints: [String] { base.endpoints }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream { try await base.watch(request) }

  func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await base.leaseKeepAlive(request)
  }

  func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> { try await base.snapshot(request, at: endpoint) }

  func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    try await base.rangeInParts(request)
  }

  func close() async { await base.close() }
}

extension Etcd {
  /// The client behind all wrappers; nil for nodes in this process.
  var remote: RemoteEtcd? { (self as? any EtcdWrapper)?.base.remote ?? self as? RemoteEtcd }
}
