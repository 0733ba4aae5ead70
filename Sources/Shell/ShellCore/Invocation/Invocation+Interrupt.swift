import LineEditing
import Platform
import ShellLanguage
import ShellTerminal

extension Invocation {
  /// Appends a description of the command's unfinished work to the error's cause.
  package func failure(_ error: any Error, leaving unfinishedWork: String?) -> any Error {
    guard let unfinishedWork else { return error }
    // Also print it directly, because the prompt doesn't show the error of an interrupted command.
    if Task.isCancelled, session.mode != .script { console.writeErrorLine("\n\(unfinishedWork)") }
    var failure = ShellError(any: error)
    failure.cause = failure.cause.map { "\($0); \(unfinishedWork)" } ?? unfinishedWork
    return failure
  }

  /// Runs `body`. A signal cancels it, and lets it clean up or report its progress before the process ends.
  package func cancellingOnSignal<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws
    -> Value
  {
    // The prompt and scripts have their own signal handlers, which cancel the command.
    guard session.mode == .oneShot else { return try await body() }
    let canceller = TaskCanceller<Value, any Error>()
    return try await session.deferringSignalExit {
      try await run(body, by: canceller)
    } onSignal: { _ in
      canceller.cancel()
    }
  }

  private func run<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value, by canceller: TaskCanceller<Value, any Error>
  ) async throws -> Value {
    try await withTaskCancellationHandler {
      try await canceller.start { Task(executorPreference: session.node.executor) { try await body() } }.value
    } onCancel: {
      canceller.cancel()
    }
  }

  /// Runs `body` without a pager until Ctrl-C or SIGTERM cancels it.
  ///
  /// `etch COMMAND` exits successfully after such an interruption, unless `body` throws a ``ShellError``.
  package func untilInterrupted(_ body: @escaping @Sendable () async throws -> Void) async throws {
    console.flush()
    if session.conventions.survivesInterrupts { return try await body() }  // The prompt handles Ctrl-C itself.
    let canceller = TaskCanceller<Void, any Error>()
    let stop: @Sendable (Int32) -> Void = { [session] number in
      if session.mode == .script { session.script.halt(because: .interrupted(by: number)) }
      canceller.cancel()
    }
    do {
      try await Termination.interrupt.handling({ stop(SIGINT) }) {
        try await Termination.request.handling({ stop(SIGTERM) }) { try await run(body, by: canceller) }
      }
    } catch {
      let isNormalEnd = canceller.isCancelled && session.mode == .oneShot && !(error is ShellError)
      if !isNormalEnd { throw error }
    }
  }
}
