import Synchronization

/// Cancels a task, even one that has not started yet.
///
/// This lets the caller install a Ctrl-C handler before the task exists. Otherwise a user who reacts to the task's
/// first output could press Ctrl-C before there is a handler.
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
