import NIOCore

/// Runs tasks on an event loop, so that they can use that loop's connections without switching threads:
///
///     try await withTaskExecutorPreference(EventLoopTaskExecutor(loop)) {
///       try await connection.unary(…)
///     }
///
/// These tasks must not block, because they delay all connections of the loop.
public final class EventLoopTaskExecutor: TaskExecutor {
  public let loop: any EventLoop

  public init(_ loop: any EventLoop) {
    self.loop = loop
  }

  public func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    let executor = asUnownedTaskExecutor()
    loop.execute { job.runSynchronously(on: executor) }
  }
}
