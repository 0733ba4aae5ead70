import EtcdAPI
import EtcdServer
import Synchronization

/// Calls whose answer may never come, because their node can be killed or cut off. Each ends once, with the first of:
/// the answer, its timeout, the cancellation of its task, or the end of the node.
final class PendingCalls: Sendable {
  private struct Entry: Sendable {
    /// Nil for no timeout.
    var deadline: Duration?
    var fail: @Sendable (EtcdError) -> Void
  }

  private struct State {
    var entries: [Int: Entry] = [:]
    var lastID = 0
    /// The reason why no more answers can come.
    var terminalError: EtcdError?
    var hasTimer = false
  }

  /// How often deadlines are checked.
  private static let timerInterval = Duration.milliseconds(50)

  private let runtime: any NodeRuntime
  private let state = Mutex(State())

  init(runtime: any NodeRuntime) { self.runtime = runtime }

  /// Starts a call and waits for its answer.
  ///
  /// - Parameter deadline: the time by the runtime's clock; nil for no timeout.
  func wait<Response: Sendable>(
    until deadline: Duration?, for begin: (@escaping @Sendable (Result<Response, EtcdError>) -> Void) -> Void
  ) async throws(EtcdError) -> Response {
    // Check for cancellation first, because a request can't be withdrawn once the node has it.
    if Task.isCancelled { throw .cancelled }
    let answer = Promise<Result<Response, EtcdError>>()
    let (id, terminalError, needsTimer) = state.withLock { state -> (Int, EtcdError?, Bool) in
      if let error = state.terminalError { return (0, error, false) }
      state.lastID += 1
      state.entries[state.lastID] = Entry(deadline: deadline) { answer.fulfill(.failure($0)) }
      let needsTimer = deadline != nil && !state.hasTimer
      if needsTimer { state.hasTimer = true }
      return (state.lastID, nil, needsTimer)
    }
    if let terminalError { throw terminalError }
    defer { _ = state.withLock { $0.entries.removeValue(forKey: id) } }
    if needsTimer { scheduleDeadlineCheck() }
    return try await withTaskCancellationHandler {
      begin { answer.fulfill($0) }
      return await answer.value
    } onCancel: {
      answer.fulfill(.failure(.cancelled))
    }.get()
  }

  /// Fails all pending calls.
  func interrupt(_ error: EtcdError) {
    for entry in state.withLock({ Array($0.entries.values) }) { entry.fail(error) }
  }

  /// Fails all pending and future calls.
  func end(_ error: EtcdError) {
    state.withLock { $0.terminalError = error }
    interrupt(error)
  }

  private func scheduleDeadlineCheck() {
    runtime.after(Self.timerInterval) { [self] in
      let now = runtime.now
      let (expired, needsTimer) = state.withLock { state in
        state.hasTimer = state.entries.values.contains { $0.deadline != nil }
        let expired = state.entries.values.filter { entry in
          if let deadline = entry.deadline { deadline <= now } else { false }
        }
        return (expired, state.hasTimer)
      }
      for entry in expired { entry.fail(.timeout) }
      if needsTimer { scheduleDeadlineCheck() }
    }
  }
}

/// A value that is set once, and waited for once. Later values are ignored.
final class Promise<Value: Sendable>: Sendable {
  private enum State {
    case open
    case awaited(CheckedContinuation<Value, Never>)
    case fulfilled(Value)
  }

  private let state = Mutex(State.open)

  func fulfill(_ value: Value) {
    let waiting = state.withLock { state -> CheckedContinuation<Value, Never>? in
      if case .fulfilled = state { return nil }
      defer { state = .fulfilled(value) }
      if case .awaited(let continuation) = state { return continuation }
      return nil
    }
    waiting?.resume(returning: value)
  }

  /// Waits for the value. Call it once.
  var value: Value {
    get async {
      // Fast path: in a single-member cluster, the value is usually set already.
      if case .fulfilled(let value) = state.withLock({ $0 }) { return value }
      return await withCheckedContinuation { continuation in
        let value = state.withLock { state -> Value? in
          if case .fulfilled(let value) = state { return value }
          state = .awaited(continuation)
          return nil
        }
        if let value { continuation.resume(returning: value) }
      }
    }
  }
}
