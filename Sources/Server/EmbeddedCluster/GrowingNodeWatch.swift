import EtcdAPI
import Synchronization

/// A watch on a standalone node that continues on the cluster that replaces the node.
///
/// A closed node delivers all its events before it ends a watch. The watch therefore continues after the node's last
/// revision. It can't continue after its own last event, because that revision may have been compacted since.
final class GrowingNodeWatch: Sendable {
  private struct State {
    var source: WatchStream
    /// False once the watch is on the cluster, or has been cancelled by either side.
    var mayMove = true
    var isProgressRequested = false
  }

  private let request: WatchCreateRequest
  private let node: GrowingNode
  private let state: Mutex<State>

  init(_ request: WatchCreateRequest, openedAs source: WatchStream, on node: GrowingNode) {
    self.request = request
    self.node = node
    state = Mutex(State(source: source))
  }

  var stream: WatchStream {
    WatchStream(
      responses: ResponseStream(
        next: { () async throws(EtcdError) in try await self.next() }, cancel: { self.cancel() }),
      requestProgress: { () async throws(EtcdError) in try await self.requestProgress() })
  }

  private func next() async throws(EtcdError) -> WatchResponse? {
    if let response = try await state.withLock({ $0.source }).responses.next() {
      state.withLock { state in
        if response.canceled { state.mayMove = false }
        if response.events.isEmpty, !response.created { state.isProgressRequested = false }
      }
      return response
    }
    guard state.withLock({ $0.mayMove }), let (cluster, revision) = node.successor else { return nil }
    try await move(to: cluster, after: revision)
    return try await next()
  }

  private func move(to cluster: EmbeddedCluster, after revision: Int64) async throws(EtcdError) {
    var request = request
    request.startRevision = max(request.startRevision, revision + 1)
    let source = try await cluster.watch(request)
    // Skip the `created` response, because the reader has already received one.
    _ = try await source.next()
    let oldState = state.withLock { exchange(&$0, with: State(source: source, mayMove: false)) }
    let wasCancelledMeanwhile = !oldState.mayMove
    if wasCancelledMeanwhile { return source.cancel() }
    if oldState.isProgressRequested { try await source.requestProgress() }
  }

  private func requestProgress() async throws(EtcdError) {
    let source = state.withLock { state in
      state.isProgressRequested = true
      return state.source
    }
    try await source.requestProgress()
  }

  private func cancel() {
    let source = state.withLock { state in
      state.mayMove = false
      return state.source
    }
    source.cancel()
  }
}
