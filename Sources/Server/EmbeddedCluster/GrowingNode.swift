import EtcdAPI
import EtcdServer
import SwiftProtobuf
import Synchronization

/// A standalone in-memory node that can become a cluster of one while its callers keep running. It starts standalone
/// because a cluster needs twice the memory.
///
///     suspend writes --> copy the data into a cluster --> open the watches and send calls there --> close the node
///                                   | fails
///                                   +--> resume writes
public final class GrowingNode: Sendable {
  private enum Stage {
    case standalone(EtcdNode)
    case grown(EmbeddedCluster)

    var etcd: any Etcd & MetricsSource & StorageFailureSource {
      switch self {
      case .standalone(let node): node
      case .grown(let cluster): cluster
      }
    }
  }

  private let stage: Mutex<Stage>
  private let isClosed = Atomic(false)
  /// The standalone node's watches that aren't open on the cluster yet. Lock it before `stage`.
  private let watches = Mutex<[GrowingNodeWatch]>([])
  private let name: String?

  /// - Parameter name: the standalone node's endpoint, if it is to have the same as in the cluster.
  public init(_ node: EtcdNode, named name: String? = nil) {
    stage = Mutex(.standalone(node))
    self.name = name
  }

  private var current: Stage { stage.withLock { $0 } }

  private var isStandalone: Bool { if case .standalone = current { true } else { false } }

  /// Replaces the node with a cluster. If this throws, nothing has changed. Only one task may call it at a time.
  ///
  /// - Parameter boot: starts a cluster with a copy of the node's data.
  public func grow(by boot: (EtcdNode) async throws -> EmbeddedCluster) async throws -> EmbeddedCluster {
    switch current {
    case .grown(let cluster): return cluster
    case .standalone(let node):
      node.suspendWrites()
      do {
        let cluster = try await boot(node)
        node.handOverLeases(to: try cluster.anyRunningNode().node)
        // Open the watches before the cluster takes any write, which a compaction could otherwise hide from them.
        while let watch = takeWatch(orSwitchTo: cluster) { await watch.prepare(on: cluster, after: node.revision) }
        await node.close()
        return cluster
      } catch {
        node.resumeWrites()
        throw error
      }
    }
  }

  private func takeWatch(orSwitchTo cluster: EmbeddedCluster) -> GrowingNodeWatch? {
    watches.withLock { watches in
      if watches.isEmpty { stage.withLock { $0 = .grown(cluster) } }
      return watches.popLast()
    }
  }

  /// Makes a call, and repeats it while the standalone node fails with `stopped` because ``grow(by:)`` is replacing it.
  private func forward<Response>(
    _ call: (any Etcd) async throws(EtcdError) -> Response
  ) async throws(EtcdError) -> Response {
    while true {
      let stage = current
      do throws(EtcdError) {
        return try await call(stage.etcd)
      } catch {
        guard case .standalone = stage, error.is(.stopped), !isClosed.load(ordering: .relaxed) else { throw error }
      }
      do { try await Task.sleep(for: RetryPolicy.pause) } catch { throw .cancelled }
    }
  }
}

extension GrowingNode: Etcd {
  public var endpoints: [String] { if let name, isStandalone { [name] } else { current.etcd.endpoints } }

  public func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    try await forward { etcd throws(EtcdError) in try await etcd.call(rpc, request, at: endpoint) }
  }

  /// Takes the standalone node's synchronous shortcut, on which the speed of piped scripts depends.
  public func put(_ request: PutRequest) async throws(EtcdError) -> PutResponse {
    if case .standalone(let node) = current, !Task.isCancelled {
      do { return try node.putInMemory(request) } catch { guard error.is(.stopped) else { throw error } }
    }
    return try await forward { etcd throws(EtcdError) in try await etcd.put(request) }
  }

  public func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await forward { etcd throws(EtcdError) in try await etcd.leaseKeepAlive(request) }
  }

  public func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> {
    try await forward { etcd throws(EtcdError) in try await etcd.snapshot(request, at: endpoint) }
  }

  public func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    try await forward { etcd throws(EtcdError) in
      let stream = try await etcd.watch(request)
      guard etcd is EtcdNode else { return stream }
      let watch = GrowingNodeWatch(request, openedAs: stream)
      let isInTime = watches.withLock { watches in
        watches.removeAll { !$0.mayMove }
        if isStandalone { watches.append(watch) }
        return isStandalone
      }
      if isInTime { return watch.stream }
      stream.cancel()
      throw .stopped  // Makes `forward` open the watch on the cluster.
    }
  }

  public func close() async {
    isClosed.store(true, ordering: .relaxed)
    await current.etcd.close()
  }
}

extension GrowingNode: MetricsSource, StorageFailureSource {
  public func metrics(at endpoint: String) async throws(EtcdError) -> String {
    try await current.etcd.metrics(at: endpoint)
  }

  public var storageFailures: [StorageFailure] { current.etcd.storageFailures }
}
