import ShellTerminal
import EtcdAPI
import ShellLanguage
import Synchronization

/// The commands that run in the background: `watch /app/ &`, `lock /locks/backup &`.
///
///     [1] watching /app/ from revision 12      <- start, on the error stream
///     PUT …                                    <- what the body prints
///     [1] ended: watching /app/ …              <- only when it ends by itself
package final class Jobs: Sendable {
  private struct State {
    var jobs: [Job] = []
    var lastNumber = 0
  }

  private let state = Mutex(State())
  private let console: Console

  init(console: Console) { self.console = console }

  /// Starts a watch, and prints its number.
  ///
  /// - Parameters:
  ///   - title: describes the job after its number: `watching /app/ from revision 12`.
  ///   - stream: an open watch, which is cancelled when the job is stopped.
  ///   - replaysHistory: true if the watch starts in the past.
  ///   - show: prints one response of the job with this number. Called in order.
  package func startWatch(
    _ title: String, _ stream: WatchStream, replaysHistory: Bool = false,
    show: @escaping @Sendable (WatchResponse, _ number: Int) async throws -> Void
  ) {
    start(title, stream, replaysHistory: replaysHistory) { [console] job in
      while let response = try await stream.responses.next() {
        try await show(response, job.number)
        console.flush()
        job.delivered(upTo: response.header.revision)
      }
    }
  }

  /// Starts a job, and prints its number.
  ///
  /// - Parameter body: runs until its task is cancelled, or the job is done.
  package func start(
    _ title: String, _ stream: WatchStream? = nil, replaysHistory: Bool = false,
    _ body: @escaping @Sendable (Job) async throws -> Void
  ) {
    let job = state.withLock { state in
      state.lastNumber += 1
      let job = Job(number: state.lastNumber, title: title, stream: stream, replaysHistory: replaysHistory)
      state.jobs.append(job)
      return job
    }
    console.writeErrorLine("[\(job.number)] \(title)")
    job.run { [self] in
      var failure: ShellError?
      do {
        try await body(job)
      } catch {
        failure = ShellError(any: error)
      }
      guard state.withLock({ remove(job, &$0) }) else { return }
      let reason = failure.map { ": \($0.message)\($0.explanation)" } ?? ""
      console.writeErrorLine("[\(job.number)] ended: \(title)\(reason)")
    }
  }

  package var all: [Job] { state.withLock { $0.jobs } }

  package func job(_ number: Int64, at word: Word) throws(ShellError) -> Job {
    let (found, numbers) = state.withLock { state in
      (state.jobs.first { $0.number == number }, state.jobs.map { String($0.number) })
    }
    if let found { return found }
    throw ShellError(
      "no job \(number)",
      remedy: numbers.isEmpty
        ? "none is running; `watch KEY &` starts one" : "running: \(numbers.joined(separator: ", "))",
      at: word)
  }

  /// Waits until a job ends. Stops the job if the caller is cancelled.
  package func waitForEnd(of job: Job) async {
    await withTaskCancellationHandler {
      await job.ended()
    } onCancel: {
      // Removed first, so that the job doesn't report its end.
      _ = state.withLock { remove(job, &$0) }
      job.cancel()
    }
  }

  /// Stops a job. It prints nothing afterwards.
  package func stop(_ job: Job) async {
    _ = state.withLock { remove(job, &$0) }
    await job.stop()
  }

  /// Waits until every watch has printed all earlier writes, for two seconds at most.
  func catchUp(with etcd: any Etcd) async {
    let jobs = all
    guard !jobs.isEmpty, let now = try? await etcd.currentRevision() else { return }
    await withTaskGroup(of: Void.self) { group in
      group.addTask {
        for job in jobs { await job.caughtUp(with: now) }
      }
      group.addTask { try? await Task.sleep(for: .seconds(2)) }
      await group.next()
      for job in jobs { job.giveUpWaiting() }
      group.cancelAll()
    }
  }

  func stopAll() async {
    for job in all { await stop(job) }
  }

  private func remove(_ job: Job, _ state: inout State) -> Bool {
    guard let index = state.jobs.firstIndex(where: { $0 === job }) else { return false }
    state.jobs.remove(at: index)
    return true
  }
}
