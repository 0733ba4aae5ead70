import EtcdAPI
import Synchronization

/// Keeps a busy watch readable: shows the first events of each second, and counts the others.
///
///     [1] 15:24:07 PUT /app/1 = 1 @12
///     …
///     [1] 15:24:08 and 1204 more changes
///
/// A background watch shares the screen with the output of commands. So it shows only the first few events of a large
/// transaction, and only an occasional count for as long as events arrive faster than the limit (a "flood").
final class EventLimit: Sendable {
  struct Skipped {
    var count: Int
    /// The revision of the first skipped event; nil if this report continues the previous one.
    var firstRevision: Int64?
    /// True if the next events will only be counted, too.
    var continues: Bool
  }

  typealias Report = @Sendable (Skipped) -> Void

  private static let sampleSize = 3
  private static let secondsPerReport = 10

  private struct State {
    var windowStart = ContinuousClock.now  // The start of the second whose printed rows are counted in `rows`.
    var rows = 0
    var isSkipping = false
    var skippedSinceReport = 0
    var skippedThisSecond = 0
  }

  private let state = Mutex(State())
  private let isInBackground: Bool
  private let report: Report
  private var rowsMax: Int { isInBackground ? 20 : 50 }  // Per second.

  init(isInBackground: Bool, report: @escaping Report) {
    self.isInBackground = isInBackground
    self.report = report
  }

  /// - Parameter print: prints an event, and returns the number of its rows.
  func show(_ events: [Event], by print: (Event) async throws -> Int) async rethrows {
    let candidates = isInBackground && events.count > rowsMax ? events.prefix(Self.sampleSize) : events[...]
    var shownCount = 0
    for event in candidates {
      guard hasRoom() else { break }
      let rows = try await print(event)
      state.withLock { $0.rows += rows }
      shownCount += 1
    }
    skip(events.dropFirst(shownCount))
  }

  private func hasRoom() -> Bool {
    state.withLock { state in
      if state.isSkipping { return false }
      if .now - state.windowStart >= .seconds(1) { state = State() }
      return state.rows < rowsMax
    }
  }

  private func skip(_ events: ArraySlice<Event>) {
    guard let first = events.first?.kv.modRevision else { return }
    let wasSkipping = state.withLock { state in
      state.skippedSinceReport += events.count
      if state.isSkipping { state.skippedThisSecond += events.count }
      return exchange(&state.isSkipping, with: true)
    }
    if !wasSkipping { Task { await reportCounts(from: first) } }
  }

  /// Reports the skipped events after a second. In the background, keeps counting until their rate is under the limit.
  private func reportCounts(from revision: Int64) async {
    for second in 0... {
      try? await Task.sleep(for: .seconds(1))
      let hasFloodEnded = state.withLock { state in
        let hasFloodEnded = !isInBackground || state.skippedThisSecond <= rowsMax
        state.skippedThisSecond = 0
        if state.skippedSinceReport > 0, hasFloodEnded || second.isMultiple(of: Self.secondsPerReport) {
          // Report while holding the lock, so that no later event is printed first.
          let count = exchange(&state.skippedSinceReport, with: 0)
          report(Skipped(count: count, firstRevision: second == 0 ? revision : nil, continues: !hasFloodEnded))
        }
        if hasFloodEnded { state = State() }
        return hasFloodEnded
      }
      if hasFloodEnded { return }
    }
  }
}
