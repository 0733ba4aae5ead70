import EtcdAPI
import Synchronization

/// Keeps a busy watch readable: shows the first events of each second, and counts the others.
///
///     [1] 15:24:07 PUT /app/1 = 1 @12
///     …
///     [1] 15:24:08 and 1204 more changes
final class EventLimit: Sendable {
  /// About a screen.
  private static let shownMax = 50

  private struct State {
    var second = ContinuousClock.now
    var shown = 0
    var skipped = 0
  }

  private let state = Mutex(State())
  private let report: @Sendable (_ skipped: Int) -> Void

  /// - Parameter report: called with the number of events that were not shown, at the end of their second.
  init(report: @escaping @Sendable (_ skipped: Int) -> Void) { self.report = report }

  /// Returns the response with the events to show.
  func shortened(_ response: WatchResponse) -> WatchResponse {
    let (count, begins) = state.withLock { state in
      if .now - state.second >= .seconds(1), state.skipped == 0 {
        state.second = .now
        state.shown = 0
      }
      let count = min(response.events.count, Self.shownMax - state.shown)
      state.shown += count
      let before = state.skipped
      state.skipped += response.events.count - count
      return (count, before == 0 && state.skipped > 0)
    }
    if begins {
      Task { [self] in
        try? await Task.sleep(for: .seconds(1))
        let skipped = state.withLock { state in
          defer { state = State() }
          return state.skipped
        }
        report(skipped)
      }
    }
    var response = response
    response.events = Array(response.events.prefix(count))
    return response
  }
}
