import EtcdAPI
import Synchronization

/// A command that runs in the background: a watch, or a lock or lease that is held.
package final class Job: Sendable {
  package let number: Int
  package let title: String
  /// The watch whose events it prints; nil for any other job.
  private let stream: WatchStream?
  private let replaysHistory: Bool

  private struct State {
    var task: Task<Void, Never>?
    var revision: Int64 = 0
    var lastDelivery = ContinuousClock.now
    var waiters: [(revision: Int64, continuation: CheckedContinuation<Void, Never>)] = []
    var hasEnded = false
    /// True if callers no longer wait for it.
    var isGivenUp = false

    func isReady(for revision: Int64) -> Bool { hasEnded || isGivenUp || revision <= self.revision }
  }

  private let state = Mutex(State())

  init(number: Int, title: String, stream: WatchStream?, replaysHistory: Bool) {
    self.number = number
    self.title = title
    self.stream = stream
    self.replaysHistory = replaysHistory
  }

  package func run(_ body: @escaping @Sendable () async -> Void) {
    let task = Task {
      await body()
      finish { $0.hasEnded = true }
    }
    state.withLock { $0.task = task }
  }

  func delivered(upTo revision: Int64) {
    finish { state in
      state.revision = max(state.revision, revision)
      state.lastDelivery = .now
    }
  }

  private func finish(_ change: (inout State) -> Void) {
    let ready = state.withLock { state in
      change(&state)
      let changed = state
      state.waiters.removeAll { changed.isReady(for: $0.revision) }
      return changed.waiters.filter { changed.isReady(for: $0.revision) }
    }
    for waiter in ready { waiter.continuation.resume() }
  }

  /// Waits until all events up to `revision` have been printed, or the job has ended.
  func caughtUp(with revision: Int64) async {
    guard let stream else { return }
    if replaysHistory { await historyDelivered() }
    try? await stream.requestProgress()
    await withCheckedContinuation { continuation in
      let isReady = state.withLock { state in
        if state.isReady(for: revision) { return true }
        state.waiters.append((revision, continuation))
        return false
      }
      if isReady { continuation.resume() }
    }
  }

  /// Waits until past events have been delivered. etcd before 3.5.8 reports progress too early, before it has sent
  /// them. It sends a thousand revisions at a time, every tenth of a second, so three tenths without any mean that they
  /// are complete.
  private func historyDelivered() async {
    let pause = Duration.milliseconds(300)
    while true {
      let (last, hasEnded) = state.withLock { ($0.lastDelivery, $0.hasEnded) }
      let rest = pause - (.now - last)
      if hasEnded || rest <= .zero { return }
      do { try await Task.sleep(for: rest) } catch { return }
    }
  }

  /// Ends every ``caughtUp(with:)``, including later calls.
  func giveUpWaiting() { finish { $0.isGivenUp = true } }

  /// Returns when the job has ended.
  func ended() async {
    let task = state.withLock { $0.task }
    await task?.value
  }

  package func cancel() {
    stream?.cancel()
    let task = state.withLock { $0.task }
    task?.cancel()
  }

  package func stop() async {
    cancel()
    await ended()
  }
}
