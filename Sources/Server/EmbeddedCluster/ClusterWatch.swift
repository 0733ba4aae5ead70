import EtcdAPI
import EtcdServer
import Synchronization

/// A watch that continues at another node when its own stops or is cut off, right after the last delivered event.
final class ClusterWatch: Sendable {
  private struct State {
    var position: WatchPosition
    var place: Place?
    var isOver = false
    var isProgressRequested = false

    /// A node's answer to a progress request looks like a periodic notification, which the position would withhold.
    mutating func received(_ response: WatchResponse) -> WatchPosition.Outcome {
      let outcome = position.received(response)
      guard isProgressRequested, response.events.isEmpty, !response.created, !response.canceled else { return outcome }
      isProgressRequested = false
      return .deliver(response)
    }
  }

  /// An open watch and its node.
  private struct Place: Sendable {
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
    try watch.move(to: try cluster.anyone())
    return watch
  }

  /// The next response; nil after ``cancel()`` or the last one.
  func next() async throws(EtcdError) -> WatchResponse? {
    while true {
      let (place, isOver) = state.withLock { ($0.place, $0.isOver) }
      if isOver { return nil }
      do throws(EtcdError) {
        if let place {
          if let response = try await next(at: place) { return response }
        } else {
          try move(to: try cluster.anyone())
        }
      } catch {
        switch error.code {
        case .cancelled:
          cancel()
          throw error
        // The node has stopped or is cut off. Continue at another one as soon as there is a leader.
        case .unavailable:
          leave()
          try await cluster.waitForLeader()
        default: throw error
        }
      }
    }
  }

  func cancel() {
    let place = state.withLock { state in
      state.isOver = true
      return state.place.take()
    }
    place?.watch.cancel()
  }

  func requestProgress() {
    let place = state.withLock { state in
      state.isProgressRequested = true
      return state.place
    }
    place?.watch.requestProgress()
  }

  // MARK: The current node

  private func move(to process: NodeProcess) throws(EtcdError) {
    let request = state.withLock { state in
      state.position.reconnected()
      return state.position.request
    }
    let place = Place(
      watch: try process.node.openWatch(request, id: request.watchID, by: .root), process: process)
    let isOver = state.withLock { state in
      if !state.isOver { state.place = place }
      return state.isOver
    }
    if isOver { place.watch.cancel() }
  }

  private func leave() { state.withLock { $0.place.take() }?.watch.cancel() }

  /// - Returns: nil if there is nothing to return yet.
  private func next(at place: Place) async throws(EtcdError) -> WatchResponse? {
    switch place.watch.poll() {
    case .response(let message):
      switch state.withLock({ $0.received(message.response) }) {
      case .deliver(let response): return response
      case .last(let response), .refused(let response):
        cancel()
        return response
      case .reopen: throw .cutOff
      case .nothing: return nil
      }
    case .nothing: try await place.process.watches.wait(until: nil) { done in place.watch.wake { done(.success(())) } }
    case .behind: try await place.process.watches.wait(until: nil) { done in place.watch.replay { done(.success(())) } }
    case .ended:
      if state.withLock({ $0.isOver }) { return nil }
      throw .cutOff
    }
    return nil
  }
}
