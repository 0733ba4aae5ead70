import Synchronization

/// Lends a value to one task at a time, which may suspend while it has it. An actor would let the next one in then.
final class Turnstile<Value: Sendable>: Sendable {
  /// The value is nil while it is lent.
  private let state: Mutex<(value: Value?, waiters: [CheckedContinuation<Void, Never>])>

  init(_ value: Value) { state = Mutex((.some(value), [])) }

  func withTurn<Result, Failure>(_ body: (inout Value) async throws(Failure) -> Result) async throws(Failure) -> Result
  {
    var value = await take()
    defer {
      let next = state.withLock { [value] state in
        state.value = .some(value)
        return state.waiters.isEmpty ? nil : state.waiters.removeFirst()
      }
      next?.resume()
    }
    return try await body(&value)
  }

  private func take() async -> Value {
    while true {
      if let value = state.withLock({ $0.value.take() }) { return value }
      await withCheckedContinuation { continuation in
        state.withLock { if $0.value == nil { $0.waiters.append(continuation) } else { continuation.resume() } }
      }
    }
  }
}
