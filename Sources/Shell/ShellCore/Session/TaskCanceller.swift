import Synchronization

/// Cancels a task, even one that has not started yet.
///
/// Ctrl-C must find its handler before a command's first output, because a user may answer that at once. So the handler
/// is installed before the task exists:
///
///     let canceller = TaskCanceller<Void, any Error>()
///     try await interrupts.handling(canceller.cancel) { try await canceller.start { Task { … } }.value }
package final class TaskCanceller<Success: Sendable, Failure: Error>: Sendable {
  private struct State {
    var task: Task<Success, Failure>?
    var isCancelled = false
  }

  private let state = Mutex(State())

  package init() {}

  package var isCancelled: Bool { state.withLock { $0.isCancelled } }

  package func cancel() {
    state.withLock { state in
      state.isCancelled = true
      state.task?.cancel()
    }
  }

  /// Starts the task. Call it once.
  package func start(_ make: () -> Task<Success, Failure>) -> Task<Success, Failure> {
    state.withLock { state in
      let task = make()
      state.task = task
      if state.isCancelled { task.cancel() }
      return task
    }
  }
}
