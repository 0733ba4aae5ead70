import EtcdAPI
import Keyspace
import ShellLanguage
import Synchronization

/// A command that runs in the background: a watch, or a lock or lease that is held.
package final class Job: Sendable {
  /// The kind of job, which determines how a script waits for it and depends on it.
  package enum Role: Sendable {
    /// Prints the events from revision `start` on.
    case watch(WatchStream, KeyRange, KeyFilter, start: Int64)
    /// Holds a lock or leads an election for the lines that follow. The fence is the key by which it does so.
    case holder(Fence)
    /// Runs a program, and ends with it.
    case program
    case other
  }

  package let number: Int
  package let title: String
  let role: Role

  private struct State {
    var task: Task<Void, Never>?
    /// The revisions of the last event that was printed, and of the last progress report.
    var lastEvent: Int64 = 0
    var progress: Int64 = 0
    var hasEnded = false
  }

  private let state = Mutex(State())

  init(number: Int, title: String, role: Role) {
    self.number = number
    self.title = title
    self.role = role
  }

  var fence: Fence? { if case .holder(let fence) = role { fence } else { nil } }

  /// The error that halts a script when this job loses its lock. The title of such a job reads like "holding …".
  var lostLockError: ShellError { ShellError("job \(number) is no longer \(title)") }

  func run(_ body: @escaping @Sendable () async -> Void) {
    let task = Task {
      await body()
      state.withLock { $0.hasEnded = true }
    }
    state.withLock { $0.task = task }
  }

  func didShow(_ response: WatchResponse) {
    state.withLock { state in
      if response.startsNewHistory {  // The cluster's revision went backwards, as after a restore.
        state.lastEvent = response.header.revision
      } else if let last = response.events.last {
        state.lastEvent = last.kv.modRevision
      } else {
        state.progress = response.header.revision
      }
    }
  }

  /// Waits until all events up to a revision have been printed, or the job has ended.
  func catchUp(with revision: Int64, on etcd: any Etcd) async throws {
    guard case .watch(let stream, let range, let filter, let start) = role else { return }
    // If `revision` is older than the watch's position, the cluster was just restored. Wait for the watch to notice.
    if revision < max(start - 1, state.withLock { $0.lastEvent }) { try await stream.remote?.catchUp() }
    let lastPrinted = state.withLock { $0.lastEvent }
    if lastPrinted >= revision { return }
    // Find the last event that the watch has to print. Start at the last printed event, not after it, because on old
    // etcd releases a search that finds no event is slower.
    let last = try await etcd.lastChange(
      in: range, filter, from: lastPrinted > 0 ? lastPrinted : start, through: revision)
    while try await !wait(for: .seconds(5), until: { $0.lastEvent >= last.revision }) {
      // This request throws if the cluster is unreachable, whereas the watch would wait forever.
      _ = try await etcd.currentRevision()
    }
    // If the search had to skip compacted revisions, wait for their events, which the job's watch may still deliver.
    if last.isPartial { try await awaitProgress(of: stream) }
  }

  /// Waits for a progress notification, which follows all pending events. Times out, since a proxy never sends one.
  func awaitProgress(of stream: WatchStream) async throws {
    state.withLock { $0.progress = 0 }
    try? await stream.requestProgress()
    _ = try await wait(for: .seconds(2)) { $0.progress > 0 }
  }

  /// - Returns: false if the time is up.
  private func wait(for limit: Duration, until isReady: (State) -> Bool) async throws -> Bool {
    let end = ContinuousClock.now + limit
    while !state.withLock({ $0.hasEnded || isReady($0) }) {
      if ContinuousClock.now >= end { return false }
      try await Task.sleep(for: .milliseconds(2))
    }
    return true
  }

  func waitUntilEnded() async {
    let task = state.withLock { $0.task }
    await task?.value
  }

  package func cancel() {
    if case .watch(let stream, _, _, _) = role { stream.cancel() }
    let task = state.withLock { $0.task }
    task?.cancel()
  }

  package func stop() async {
    cancel()
    await waitUntilEnded()
  }
}
