import Synchronization

/// Tracks the failures of an operation that keeps retrying. It reports them once they have lasted a while, and then
/// reports their end, so that a quick failover causes no message.
package final class Outage: Sendable {
  private struct State {
    var reason: EtcdError?
    var timer: Task<Void, Never>?
    var isReported = false
  }

  private let state = Mutex(State())
  private let report: @Sendable (EtcdError?) -> Void

  /// - Parameter report: called on any thread: first with the latest failure, and with nil when the outage has ended.
  package init(report: @escaping @Sendable (EtcdError?) -> Void) { self.report = report }

  /// The latest failure, if the outage has been reported.
  package var reportedReason: EtcdError? { state.withLock { $0.isReported ? $0.reason : nil } }

  package func record(_ reason: EtcdError, reportingAfter delay: Duration = .seconds(1)) {
    state.withLock { state in
      state.reason = reason
      guard state.timer == nil else { return }
      state.timer = Task { [weak self] in
        try? await Task.sleep(for: delay)
        self?.reportUnlessEnded()
      }
    }
  }

  /// - Parameter hasRecovered: false if the operation has been given up, which needs no report.
  package func end(hasRecovered: Bool = true) {
    state.withLock { state in
      state.timer?.cancel()
      if state.isReported, hasRecovered { report(nil) }
      state = State()
    }
  }

  private func reportUnlessEnded() {
    // Report while holding the lock, so that `end` can't report the recovery before the outage.
    state.withLock { state in
      if Task.isCancelled { return }  // This runs in the timer's task, which `end` cancels.
      state.isReported = true
      report(state.reason)
    }
  }
}
