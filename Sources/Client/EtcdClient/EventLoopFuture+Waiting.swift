import NIOCore

// Ways to stop waiting for a future without cancelling the work behind it.
extension EventLoopFuture where Value: Sendable {
  func getUnlessCancelled() async throws -> Value {
    let outcome = eventLoop.makePromise(of: Value.self)
    cascade(to: outcome)
    return try await withTaskCancellationHandler {
      try await outcome.futureResult.get()
    } onCancel: {
      outcome.fail(CancellationError())
    }
  }

  func failing(after timeout: Duration, with error: any Error) -> EventLoopFuture<Value> {
    let outcome = eventLoop.makePromise(of: Value.self)
    let timer = eventLoop.scheduleTask(in: TimeAmount(timeout)) { outcome.fail(error) }
    cascade(to: outcome)
    return outcome.futureResult.always { _ in timer.cancel() }
  }
}
