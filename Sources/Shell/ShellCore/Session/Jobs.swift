import EtcdAPI
import Keyspace
import ShellLanguage
import ShellOutput
import ShellTerminal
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
    var failures: [ShellError] = []
  }

  /// Each search is another call, and proxies limit the calls on a connection.
  private static let concurrentSearches = 16

  private let state = Mutex(State())
  private let console: Console
  private let script: ScriptState?
  let backgroundPrograms = BackgroundPrograms()

  /// - Parameter script: the script that depends on the jobs; nil at a prompt.
  init(console: Console, of script: ScriptState?) {
    self.console = console
    self.script = script
  }

  /// Starts a watch, and prints its number.
  ///
  /// - Parameters:
  ///   - title: describes the job after its number: `watching /app/ from revision 12`.
  ///   - stream: an open watch, which is cancelled when the job is stopped.
  ///   - first: the first revision that it covers.
  ///   - show: prints one response. Called in order.
  package func startWatch(
    _ title: String, _ stream: WatchStream, of range: KeyRange, _ filter: KeyFilter, from first: Int64,
    show: @escaping @Sendable (WatchResponse) async throws -> Void
  ) {
    start(title, as: .watch(stream, range, filter, start: first)) { job in
      while let response = try await stream.responses.next() {
        try await show(response)
        job.didShow(response)
      }
    }
  }

  /// Starts a job, and prints its number.
  ///
  /// - Parameter body: runs until its task is cancelled, or the job is done.
  package func start(
    _ title: String, as role: Job.Role = .other, _ body: @escaping @Sendable (Job) async throws -> Void
  ) {
    let job = state.withLock { state in
      state.lastNumber += 1
      let job = Job(number: state.lastNumber, title: title, role: role)
      state.jobs.append(job)
      return job
    }
    console.writeErrorLine("[\(job.number)] \(title)")
    job.run { [self] in
      do {
        try await body(job)
        end(job, nil)
      } catch {
        end(job, ShellError(any: error))
      }
    }
  }

  private func end(_ job: Job, _ failure: ShellError?) {
    guard all.contains(where: { $0 === job }) else { return }
    let reason = failure.map { ": \($0.text())" } ?? ""
    console.writeErrorLine("[\(job.number)] ended: \(job.title)\(reason)")
    // Halt the script before removing the job, so that no line can run without the lock's protection.
    if job.fence != nil { script?.halt(because: job.lostLockError) }
    state.withLock { state in
      let wasRemoved = remove(job, &state)
      guard wasRemoved, script != nil, let failure else { return }
      state.failures.append(ShellError("job \(job.number) has failed: \(failure.message)", status: failure.status))
    }
  }

  var nextNumber: Int { state.withLock { $0.lastNumber + 1 } }

  /// Ends a job because of a failure outside of its task.
  func fail(_ number: Int, with failure: ShellError) {
    guard let job = all.first(where: { $0.number == number }) else { return }
    end(job, failure)
    job.cancel()
  }

  /// Removes and returns the oldest failure that has not been reported to the script.
  func takeFailure() -> ShellError? { state.withLock { $0.failures.isEmpty ? nil : $0.failures.removeFirst() } }

  /// The jobs that hold a lock on which a script depends.
  var holders: [Job] { script == nil ? [] : all.filter { $0.fence != nil } }

  package var all: [Job] { state.withLock { $0.jobs } }

  package func job(_ number: Int64, at word: Word) throws(ShellError) -> Job {
    let (found, numbers) = state.withLock { state in
      (state.jobs.first { $0.number == number }, state.jobs.map { String($0.number) })
    }
    if let found { return found }
    throw ShellError(
      "no job \(number)",
      remedy: numbers.isEmpty
        ? "no background jobs are running; start one with `watch KEY &`"
        : "specify one of the running jobs: \(numbers.joined(separator: ", "))",
      at: word)
  }

  /// Waits until a job ends. Stops the job if the caller is cancelled.
  package func waitForEnd(of job: Job) async {
    await withTaskCancellationHandler {
      await job.waitUntilEnded()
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

  /// Waits until every watch has printed all earlier writes.
  package func catchUp(with etcd: any Etcd) async throws(ShellError) {
    let watches = all.filter { if case .watch = $0.role { true } else { false } }
    if watches.isEmpty { return }
    do {
      let now = try await etcd.currentRevision()
      // Together, because a search that finds no event waits for etcd's next pass over its history, every 0.1 s.
      for batch in watches.chunks(of: Self.concurrentSearches) {
        try await withThrowingDiscardingTaskGroup { group in
          for job in batch { group.addTask { try await job.catchUp(with: now, on: etcd) } }
        }
      }
    } catch let error as EtcdError where error.is(.userEmpty) {
      // After `auth enable` without a login, new requests fail, so ask the open watches for their progress instead.
      for job in watches { if case .watch(let stream, _, _, _) = job.role { try? await job.awaitProgress(of: stream) } }
    } catch {
      throw ShellError(any: error).rewording { "a watch may have missed its last events: \($0)" }
    }
  }

  package func waitForPrograms() async {
    for job in all { if case .program = job.role { await waitForEnd(of: job) } }
  }

  func stopAll() async {
    // Stop the jobs without a lock first, because programs have to end before the locks that protect them are released.
    await withDiscardingTaskGroup { group in
      for job in all where job.fence == nil { group.addTask { await self.stop(job) } }
    }
    for job in all { await stop(job) }
  }

  private func remove(_ job: Job, _ state: inout State) -> Bool {
    guard let index = state.jobs.firstIndex(where: { $0 === job }) else { return false }
    state.jobs.remove(at: index)
    return true
  }

  // MARK: The locks of a script

  /// Asks the server whether the script still holds its locks.
  package func checkLocks(on etcd: any Etcd) async throws {
    do {
      try await fence(etcd)?.check()
    } catch {
      // Skip the check after `auth enable` without a login. The jobs still notice a loss when they renew their leases.
      if !error.is(.userEmpty) { throw error }
    }
  }

  /// Wraps `etcd` so that writes succeed only while the script holds its locks. Nil if the script has no locks.
  package func fence(_ etcd: any Etcd) -> FencedEtcd? {
    let holders = holders
    if holders.isEmpty { return nil }
    return FencedEtcd(etcd, fences: holders.compactMap(\.fence)) { [script] lost in
      for job in holders where job.fence?.key == lost.key { script?.halt(because: job.lostLockError) }
    }
  }

  /// Throws if the script was halted, or if a job has failed since the last call.
  package func check() throws(ShellError) {
    if let failure = script?.haltReason ?? takeFailure() { throw failure }
    try backgroundPrograms.check()
  }
}

extension Session {
  /// Fails the job that was keeping a lease alive, unless the session has revoked that lease.
  package func reportLoss(ofLease id: Int64) throws(ShellError) {
    if !script[\.revokedLeases].contains(id) { throw ShellError("lease \(leaseText(id)) has expired or was revoked") }
  }
}
