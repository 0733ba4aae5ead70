import EtcdAPI
import EtcdServer
import Synchronization

/// A watch that fails over to another node if its node stops or is partitioned. It resumes after the last event.
final class ClusterWatch: Sendable {
  private struct State {
    var position: WatchPosition
    var source: Source?
    var isFinished = false
    var isProgressRequested = false

    /// Decides what to do with a response. The answer to a progress request is always delivered, although it looks like
    /// the periodic notifications that `WatchPosition` filters out.
    mutating func received(_ response: WatchResponse) -> WatchPosition.Outcome {
      let outcome = position.received(response)
      let isProgressResponse = response.events.isEmpty && !response.created && !response.canceled
      guard isProgressRequested, isProgressResponse else { return outcome }
      isProgressRequested = false
      return .deliver(response)
    }
  }

  /// An open watch and its node.
  private struct Source: Sendable {
    var watch: NodeWatch
    var process: NodeProcess
  }

  private let cluster: EmbeddedCluster
  private let state: Mutex<State>

  private init(_ cluster: EmbeddedCluster, _ request: WatchCreateRequest) {
    self.cluster = cluster
    state = Mutex(State(position: WatchPosition(request)))
  }

  static func open(
    _ request: WatchCreateRequest, on cluster: EmbeddedCluster
  ) async throws(EtcdError) -> ClusterWatch {
    let watch = ClusterWatch(cluster, request)
    try watch.move(to: try cluster.anyRunningNode())
    return watch
  }

  /// The next response; nil after ``cancel()`` or when the watch has ended.
  func next() async throws(EtcdError) -> WatchResponse? {
    while true {
      let (source, isFinished) = state.withLock { ($0.source, $0.isFinished) }
      if isFinished { return nil }
      do throws(EtcdError) {
        if let source {
          if let response = try await next(at: source) { return response }
        } else {
          try move(to: try cluster.anyRunningNode())
        }
      } catch {
        switch error.code {
        case .cancelled:
          cancel()
          throw error
        // The node has stopped or is cut off. Continue at another one as soon as there is a leader.
        case .unavailable:
          closeSource()
          try await cluster.waitForLeader()
        default: throw error
        }
      }
    }
  }

  func cancel() {
    let source = state.withLock { state in
      state.isFinished = true
      return state.source.take()
    }
    source?.watch.cancel()
  }

  func requestProgress() {
    let source = state.withLock { state in
      state.isProgressRequested = true
      return state.source
    }
    source?.watch.requestProgress()
  }

  // MARK: The current node

  private func move(to process: NodeProcess) throws(EtcdError) {
    let request = state.withLock { state in
      state.position.reconnected()
      return state.position.request
    }
    let source = Source(
      watch: try process.node.openWatch(request, id: request.watchID, by: .root), process: process)
    let isFinished = state.withLock { state in
      if !state.isFinished { state.source = source }
      return state.isFinished
    }
    if isFinished { source.watch.cancel() }
  }

  private func closeSource() { state.withLock { $0.source.take() }?.watch.cancel() }

  /// Polls the node's watch, and waits if it has no response. Returns nil if the caller should poll again.
  private func next(at source: Source) async throws(EtcdError) -> WatchResponse? {
    switch source.watch.poll() {
    case .response(let message):
      switch state.withLock({ $0.received(message.response) }) {
      case .deliver(let response): return response
      case .last(let response), .refused(let response):
        cancel()
        return response
      case .reopen: throw .cutOff  // This error makes `next()` fail over.
      case .nothing: return nil
      }
    case .nothing:
      try await source.process.watches.wait(until: nil) { done in source.watch.wake { done(.success(())) } }
    case .behind:
      try await source.process.watches.wait(until: nil) { done in source.watch.replay { done(.success(())) } }
    case .ended:
      if state.withLock({ $0.isFinished }) { return nil }
      throw .cutOff
    }
    return nil
  }
}
