import ShellLanguage
import Synchronization

/// A search that Tab has started.
///
/// A search can be slow: etcd needs a third of a second for a million keys. The completer therefore returns partial
/// results after a timeout, while the query keeps running in the background for the editor's next request.
final class CompletionQuery: Sendable {
  private struct State {
    var found = Completer.Matches()
    var finishedAt: ContinuousClock.Instant?
    var task: Task<Void, Never>?
    var timers: [Task<Void, any Error>] = []  // One per waiting caller. Cancelling a timer wakes its caller early.
  }

  /// The time for which an answer is reused.
  private static let cacheLifetime = Duration.seconds(1)

  let subject: String  // Identifies the search, so that the same request can reuse this query.
  private let state = Mutex(State())

  /// - Parameter ask: adds results to the query as they arrive.
  init(_ subject: String, _ ask: @escaping @Sendable (CompletionQuery) async throws -> Void) {
    self.subject = subject
    let task = Task {
      do {
        try await ask(self)
      } catch {
        update {
          $0.hasMore = true
          $0.failure = Self.text(of: ShellError(any: error))
        }
      }
      finish()
    }
    state.withLock { $0.task = task }
  }

  func update(_ change: (inout Completer.Matches) -> Void) { state.withLock { change(&$0.found) } }

  var found: Completer.Matches { state.withLock { $0.found } }

  /// True while the query is running, or its results are recent enough to reuse.
  var isCurrent: Bool { state.withLock { $0.finishedAt.map { .now - $0 < Self.cacheLifetime } ?? true } }

  /// Returns the results when all have arrived, or when the time is up.
  func answer(within timeout: Duration) async -> Completer.Matches {
    let timer = Task { try await Task.sleep(for: timeout) }
    state.withLock { if $0.finishedAt == nil { $0.timers.append(timer) } else { timer.cancel() } }
    _ = await timer.result
    return state.withLock { state in
      var found = state.found
      if state.finishedAt == nil {
        found.hasMore = true
        found.isPartial = true
      }
      return found
    }
  }

  func cancel() { state.withLock { $0.task }?.cancel() }

  private static func text(of error: ShellError) -> String {
    let reason = error.inOwnWords.message.trimmingPrefix("etcdserver: ")
    return "cannot complete: \(reason)" + (error.cause.map { "; \($0)" } ?? "")
  }

  private func finish() {
    state.withLock { state in
      state.finishedAt = .now
      for timer in state.timers { timer.cancel() }
    }
  }
}
