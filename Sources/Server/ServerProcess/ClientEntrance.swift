import EtcdServices
import Synchronization

/// A node's client listeners. They accept connections only while the node can serve them and isn't paused.
final class ClientEntrance: Sendable {
  private struct State {
    var listeners: [ClientListener] = []
    var isOpen = false
    var isPaused = false
  }

  private let state = Mutex(State())

  var listeners: [ClientListener] { state.withLock { $0.listeners } }

  func add(_ listener: ClientListener) { state.withLock { $0.listeners.append(listener) } }
  func open() { change { $0.isOpen = true } }
  func setPaused(_ isPaused: Bool) { change { $0.isPaused = isPaused } }

  private func change(_ body: (inout State) -> Void) {
    state.withLock { state in
      body(&state)
      for listener in state.listeners { listener.setReading(state.isOpen && !state.isPaused) }
    }
  }
}
