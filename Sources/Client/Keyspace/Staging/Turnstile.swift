import Synchronization

/// An async mutex. Unlike with an actor, a task keeps its exclusive access to the value while it is suspended.
package final class Turnstile<Value: Sendable>: Sendable {
  /// `value` is nil while a task is using it.
  private let state: Mutex<(value: Value?, waiters: [CheckedContinuation<Void, Never>])>

  package init(_ value: Value) { state = Mutex((.some(value), [])) }

  package func withTurn<Result, Failure>(_ body: (inout Value) async throws(Failure) -> Result) async throws(Failure)
    -> Result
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
