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
    /// The watch on the cluster, which holds its events until `source` has ended.
    var successor: Result<WatchStream, EtcdError>?
  }

  private let request: WatchCreateRequest
  private let state: Mutex<State>

  init(_ request: WatchCreateRequest, openedAs source: WatchStream) {
    self.request = request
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
    let moved = try state.withLock { state throws(EtcdError) -> (source: WatchStream, wantsProgress: Bool)? in
      guard state.mayMove, let source = try state.successor?.get() else { return nil }
      defer { state = State(source: source, mayMove: false) }
      return (source, state.isProgressRequested)
    }
    guard let moved else { return nil }
    if moved.wantsProgress { try await moved.source.requestProgress() }
    return try await next()
  }

  var mayMove: Bool { state.withLock { $0.mayMove } }

  /// Opens the watch on the cluster, without waiting for the reader to catch up.
  func prepare(on cluster: EmbeddedCluster, after revision: Int64) async {
    var request = request
    request.startRevision = max(request.startRevision, revision + 1)
    let successor: Result<WatchStream, EtcdError>
    do throws(EtcdError) {
      let stream = try await cluster.watch(request)
      // Skip the `created` response, because the reader has already received one.
      _ = try await stream.next()
      successor = .success(stream)
    } catch {
      successor = .failure(error)
    }
    state.withLock { $0.successor = successor }
    if !mayMove { try? successor.get().cancel() }
  }

  private func requestProgress() async throws(EtcdError) {
    let source = state.withLock { state in
      state.isProgressRequested = true
      return state.source
    }
    try await source.requestProgress()
  }

  private func cancel() {
    let (source, successor) = state.withLock { state in
      state.mayMove = false
      return (state.source, state.successor)
    }
    source.cancel()
    try? successor?.get().cancel()
  }
}
