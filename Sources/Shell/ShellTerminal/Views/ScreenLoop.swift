import LineEditing
import Synchronization

/// Shows a view on the terminal until the user leaves it.
///
/// Requests run in child tasks, so that they don't delay key presses. All pending inputs are handled before the screen
/// is redrawn.
package final class ScreenLoop<View: ScreenView>: Sendable {
  package typealias Perform =
    @Sendable (View.Request, _ answer: @escaping @Sendable (View.Answer) -> Void) async -> Void

  private let console: Console
  private let isColored: Bool
  private let inputs = Mutex<[ScreenInput<View.Answer>]>([])
  private let arrivals = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))  // Wakes up `run`.
  private let screen = Mutex<FullScreen?>(nil)

  package init(on console: Console, isColored: Bool) {
    self.console = console
    self.isColored = isColored
  }

  /// - Parameter perform: carries out a request. Cancelled when the user leaves the view.
  /// - Returns: the view as the user left it.
  package func run(_ view: View, perform: @escaping Perform) async throws -> View {
    let screen = try FullScreen { [self] event in
      switch event {
      case .keys(let keys): post(keys.map { .key($0) })
      case .cleared: postSize()
      case .closed: arrivals.continuation.finish()
      }
    }
    self.screen.withLock { $0 = screen }
    console.flush()
    console.lendTerminal()
    screen.begin()
    defer {
      screen.end()
      self.screen.withLock { $0 = nil }
      console.takeTerminalBack()
    }
    postSize()
    var view = view
    await withDiscardingTaskGroup { group in
      group.addTask { [self] in
        let start = ContinuousClock.now
        while (try? await Task.sleep(for: .seconds(1))) != nil { post([.time(.now - start)]) }
      }
      for await _ in arrivals.stream {
        let arrived = inputs.withLock { exchange(&$0, with: []) }
        // Handle keys first, so that a key can't answer a question that has not been drawn yet.
        for input in arrived.filter(\.isKey) + arrived.filter({ !$0.isKey }) {
          for request in view.handle(input) {
            group.addTask { [self] in await perform(request) { self.post([.answer($0)]) } }
          }
        }
        if view.isFinished { break }
        screen.draw(view.lines.map { $0.written(isColored: isColored) })
      }
      group.cancelAll()
    }
    try Task.checkCancellation()
    return view
  }

  /// Lends the terminal to a command, such as one that opens an editor. The view must neither finish nor lend it again
  /// before this returns.
  package func lendTerminal<Result>(to body: () async throws -> Result) async rethrows -> Result {
    let screen = screen.withLock { $0 }
    screen?.end()
    defer {
      console.lendTerminal()  // Hold back the console's output again while the view has the screen.
      screen?.begin()
      postSize()
    }
    return try await body()
  }

  private func postSize() {
    guard let size = screen.withLock({ $0 })?.size else { return }
    post([.size(columns: size.columns, rows: size.rows)])
  }

  private func post(_ more: [ScreenInput<View.Answer>]) {
    inputs.withLock { $0 += more }
    arrivals.continuation.yield()
  }
}

extension ScreenInput {
  fileprivate var isKey: Bool { if case .key = self { true } else { false } }
}
