import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport

/// Records the calls of the network, and answers questions with the test's function.
final class ScribeNode: NetworkNode {
  enum Note: Sendable {
    case message(RaftMessage)
    case snapshot(SnapshotMessage)
    case unreachable(UInt64)
    case lost(UInt64)
    case sentSnapshot(to: UInt64, isDelivered: Bool)
    case removed
  }

  private struct State {
    var notes: [Note] = []
    var removed: Set<UInt64> = []
    var answer: @Sendable (PeerQuestion) -> Result<PeerAnswer, EtcdError> = { _ in .failure(.stopped) }
    var listener: (@Sendable (RaftMessage) -> Void)?
  }

  private let state = Mutex(State())

  /// Waits for the first record for which `read` returns a value, and removes it.
  func next<Value>(_ read: (Note) -> Value?) async throws -> Value {
    var found: Value?
    try await eventually {
      state.withLock { state in
        for (index, note) in state.notes.enumerated() {
          found = read(note)
          guard found != nil else { continue }
          state.notes.remove(at: index)
          return true
        }
        return false
      }
    }
    return found!
  }

  func nextMessage(where matches: (RaftMessage) -> Bool = { _ in true }) async throws -> RaftMessage {
    try await next { if case .message(let message) = $0, matches(message) { message } else { nil } }
  }

  /// The records that no test has taken yet.
  var notes: [Note] { state.withLock { $0.notes } }

  func answerQuestions(_ answer: @escaping @Sendable (PeerQuestion) -> Result<PeerAnswer, EtcdError>) {
    state.withLock { $0.answer = answer }
  }

  /// Passes messages to a listener, too.
  func listen(_ listener: @escaping @Sendable (RaftMessage) -> Void) { state.withLock { $0.listener = listener } }

  func remove(_ member: UInt64) { _ = state.withLock { $0.removed.insert(member) } }

  private func write(_ notes: [Note]) { state.withLock { $0.notes += notes } }

  func receive(_ messages: [RaftMessage]) {
    write(messages.map { .message($0) })
    if let listener = state.withLock({ $0.listener }) { for message in messages { listener(message) } }
  }

  func receive(_ snapshot: SnapshotMessage) { write([.snapshot(snapshot)]) }

  func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void) {
    then(state.withLock { $0.answer }(question))
  }

  func hasRemoved(_ member: UInt64) -> Bool { state.withLock { $0.removed.contains(member) } }
  func reportUnreachable(_ member: UInt64) { write([.unreachable(member)]) }
  func reportLost(_ member: UInt64) { write([.lost(member)]) }
  func reportSnapshot(to member: UInt64, isDelivered: Bool) {
    write([.sentSnapshot(to: member, isDelivered: isDelivered)])
  }
  func reportRemoved() { write([.removed]) }
}
