import LineEditing
import Platform
import ShellLanguage
import Synchronization

extension Invocation {
  /// The error, extended by what the command has left behind, if anything.
  package func failure(_ error: any Error, leaving remains: String?) -> any Error {
    guard let remains else { return error }
    // The prompt doesn't show the error of an interrupted command.
    if Task.isCancelled, session.mode != .script { console.writeErrorLine("\n\(remains)") }
    var failure = ShellError(any: error)
    failure.cause = failure.cause.map { "\($0); \(remains)" } ?? remains
    return failure
  }

  /// Runs a task that must say how far it came. A signal that would end the process cancels the task first.
  package func accountingForSignals<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) async throws
    -> Value
  {
    // The prompt and a script cancel it themselves.
    guard session.mode == .oneShot else { return try await body() }
    let canceller = TaskCanceller<Value, any Error>()
    let received = Mutex<Int32?>(nil)
    let stop: @Sendable (Int32) -> Void = { number in
      // A second signal doesn't wait.
      if received.withLock({ exchange(&$0, with: number) }) != nil { SignalWatch.endProcess(by: number) }
      canceller.cancel()
    }
    defer {
      if let number = received.withLock({ $0 }) {
        session.console.flush()
        SignalWatch.endProcess(by: number)
      }
    }
    return try await run(body, by: canceller, onSignal: stop)
  }

  private func run<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value, by canceller: TaskCanceller<Value, any Error>,
    onSignal: @escaping @Sendable (Int32) -> Void
  ) async throws -> Value {
    let interrupt: @Sendable () -> Void = { onSignal(SIGINT) }
    let terminate: @Sendable () -> Void = { onSignal(SIGTERM) }
    return try await withTaskCancellationHandler {
      try await Termination.interrupt.handling(interrupt) {
        try await Termination.request.handling(terminate) {
          try await canceller.start { Task(executorPreference: session.node.executor) { try await body() } }.value
        }
      }
    } onCancel: {
      canceller.cancel()
    }
  }

  /// Runs a task that ends with Ctrl-C or SIGTERM, and is cancelled then so that it can clean up. Its output is never
  /// paged.
  ///
  /// The prompt cancels the task itself. An interrupted one-shot has done its job and exits with success, unless `body`
  /// throws a ``ShellError``.
  package func untilInterrupted(_ body: @escaping @Sendable () async throws -> Void) async throws {
    console.flush()
    if session.conventions.survivesInterrupts { return try await body() }
    let canceller = TaskCanceller<Void, any Error>()
    do {
      try await run(body, by: canceller) { [session] number in
        if session.mode == .script { session.script.halt(because: .interrupted(by: number)) }
        canceller.cancel()
      }
    } catch  where canceller.isCancelled && session.mode == .oneShot && !(error is ShellError) {}
  }
}
