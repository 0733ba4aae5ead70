import Synchronization

/// The progress of a long task, redrawn in place on a terminal. Tasks that end within a second show none.
///
///      12 / 60 [=======>                                ]  20%
package final class ProgressBar: Sendable {
  private struct State {
    var count = 0
    /// The fifth of a second in which it was drawn last.
    var drawn = -1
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

  /// May be called from any thread.
  package func advance(by step: Int = 1) { draw(advancingBy: step) }

  /// Removes the bar.
  package func end() {
    guard console.isTerminal, state.withLock({ $0.drawn >= 0 }) else { return }
    console.writeError("\r\u{1b}[K")
  }

  private func draw(advancingBy step: Int) {
    guard console.isTerminal else { return }
    let count: Int? = state.withLock { state in
      state.count = min(total ?? .max, state.count + step)
      let elapsed = ContinuousClock.now - start
      let mark = Int(elapsed / .milliseconds(200))
      guard mark != state.drawn, elapsed > .seconds(1) else { return nil }
      state.drawn = mark
      return state.count
    }
    guard let count else { return }
    guard let total else { return console.writeError("\r \(count) so far") }
    let filled = count * Self.width / total
    let bar = String(repeating: "=", count: filled) + (filled < Self.width ? ">" : "")
    let padded = bar + String(repeating: " ", count: max(0, Self.width - bar.count))
    console.writeError("\r \(count) / \(total) [\(padded)] \(count * 100 / total)%")
  }
}
