import Synchronization

/// The progress of a long task, redrawn in place on a terminal. Tasks that end within a second show none.
///
///      12 / 60 [=======>                                ]  20%
package final class ProgressBar: Sendable {
  private struct State {
    var count = 0
    /// The number of the 200 ms interval in which the bar was last drawn. It is drawn at most once per interval.
    var lastDrawnInterval = -1
  }

  private let console: Console
  private let total: Int?
  private let start = ContinuousClock.now
  private let state = Mutex(State())
  private static let width = 40

  /// - Parameter total: nil shows only the count.
  package init(on console: Console, total: Int?) {
    self.console = console
    self.total = total.map { max(1, $0) }
  }

  /// Adds to the count. May be called from any thread.
  package func advance(by step: Int = 1) { draw(total: total) { $0 + step } }

  /// Sets the count and the total. Removes the bar when the count reaches the total.
  package func show(_ count: Int, of total: Int) {
    if count < total { draw(total: total) { _ in count } } else { end() }
  }

  package func end() { console.showStatus(nil) }

  private func draw(total: Int?, newCount: (Int) -> Int) {
    guard console.showsProgress else { return }
    let count: Int? = state.withLock { state in
      state.count = min(total ?? .max, newCount(state.count))
      let elapsed = ContinuousClock.now - start
      let interval = Int(elapsed / .milliseconds(200))
      guard interval != state.lastDrawnInterval, elapsed > .seconds(1) else { return nil }
      state.lastDrawnInterval = interval
      return state.count
    }
    guard let count else { return }
    guard let total else { return console.showStatus(" \(count) so far") }
    let filled = count * Self.width / total
    let bar = String(repeating: "=", count: filled) + (filled < Self.width ? ">" : "")
    let padded = bar + String(repeating: " ", count: max(0, Self.width - bar.count))
    console.showStatus(" \(count) / \(total) [\(padded)] \(count * 100 / total)%")
  }
}
