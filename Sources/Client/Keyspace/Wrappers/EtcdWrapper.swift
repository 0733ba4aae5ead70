import EtcdAPI

/// An ``Etcd`` that passes everything on to another one, except for the calls that it implements.
package protocol EtcdWrapper: Etcd {
  var base: any Etcd { get }
  /// True if a read that succeeds at `base` may have another result here.
  var changesReads: Bool { get }
}

extension EtcdWrapper {
  package var changesReads: Bool { false }

  package var endpoints: [String] { base.endpoints }

  package func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    try await base.watch(request)
  }

  package func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await base.leaseKeepAlive(request)
  }

  package func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> { try await base.snapshot(request, at: endpoint) }

  package func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    try await base.rangeInParts(request)
  }

  package func close() async { await base.close() }
}

extension Etcd {
  /// The client or node behind all wrappers.
  package var unwrapped: any Etcd { (self as? any EtcdWrapper)?.base.unwrapped ?? self }

  /// The storage failures of embedded nodes; empty for a remote cluster.
  package var embeddedStorageFailures: [StorageFailure] {
    (unwrapped as? any StorageFailureSource)?.storageFailures ?? []
  }
}
