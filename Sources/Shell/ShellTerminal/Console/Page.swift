import Platform
import ShellLanguage
import ShellOutput
import Synchronization

/// The output of one command at a prompt: printed if it fits on the screen, otherwise shown in a pager.
///
///     rows  1 … 23      held back
///     row   24          the pager begins, with all that was held
///     after             goes to the pager as it comes
///
/// A command that never ends, such as `watch`, flushes before it prints. From then on its output is printed at once and
/// never paged.
package final class Page: Console.Sink {
  private enum State {
    /// The first `shownCount` bytes are on the screen already.
    case holding([UInt8], rows: Int, shownCount: Int = 0)
    case paging(PipedProgram)
    case passingThrough
  }

  private let size: (columns: Int, rows: Int)
  private let program: [String]
  private let screen: Console
  private let state = Mutex(State.holding([], rows: 0))
  /// The task that runs the command.
  private let command = Mutex<Task<Void, any Error>?>(nil)

  /// Nil if there is no pager.
  package convenience init?(on screen: Console) {
    guard let program = Self.pagerCommand(), let size = Terminal.size else { return nil }
    self.init(on: screen, size: size, program: program)
  }

  package init(on screen: Console, size: (columns: Int, rows: Int), program: [String]) {
    self.size = size
    self.program = program
    self.screen = screen
  }

  /// Runs the command whose output this is. Leaving the pager cancels the command, which is not an error.
  package func run(on executor: (any TaskExecutor)?, _ body: @escaping @Sendable () async throws -> Void) async throws {
    let task = command.withLock { command in
      let task = Task(executorPreference: executor) { try await body() }
      command = task
      return task
    }
    do {
      try await withTaskCancellationHandler {
        try await task.value
      } onCancel: {
        task.cancel()
      }
    } catch {
      let hasUserLeftPager = !Task.isCancelled && task.isCancelled
      if !hasUserLeftPager { throw error }
    }
  }

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    state.withLock { state in
      switch state {
      case .holding(let held, let rows, let shownCount):
        if toErrors {  // Print the held output first, to keep the order.
          screen.writeRaw(Array(held[shownCount...]))
          screen.writeError(String(decoding: bytes, as: UTF8.self))
          state = .holding([], rows: rows)
          return
        }
        let rows = rows + Self.rows(of: bytes, columns: size.columns)
        state = .holding(held + bytes, rows: rows, shownCount: shownCount)
        // Start the pager once the output leaves no row for the prompt.
        guard rows >= size.rows else { return }
        screen.lendTerminal()
        let owner = ChildProcess.Owner(
          console: screen, warn: { [screen] in screen.writeAtOnce($0 + "\n") }, holdsLock: { false })
        let pager = PipedProgram(program, for: owner) { [self] in
          let didPagerStart = self.pager != nil
          if didPagerStart { command.withLock { $0 }?.cancel() }  // The user has quit the pager.
        }
        guard pager.startFailure == nil else {
          screen.takeTerminalBack()
          screen.writeRaw(held[shownCount...] + bytes)
          state = .passingThrough
          return
        }
        pager.write(held + bytes)
        state = .paging(pager)
      case .paging(let pager): pager.write(bytes)
      case .passingThrough:
        if toErrors { screen.writeError(String(decoding: bytes, as: UTF8.self)) } else { screen.writeRaw(bytes) }
      }
    }
  }

  package func flush() {
    state.withLock { state in
      guard case .holding(let held, _, let shownCount) = state else { return }
      screen.writeRaw(Array(held[shownCount...]))
      state = .passingThrough
    }
  }

  package var isHoldingOutput: Bool { state.withLock { if case .holding = $0 { true } else { false } } }

  package func showHeldOutputSoon() {
    Task.detached { [self] in
      // If the pager starts meanwhile, it doesn't have to repeat these rows.
      try await Task.sleep(for: .milliseconds(20))
      state.withLock { state in
        guard case .holding(let held, let rows, let shownCount) = state else { return }
        screen.writeRaw(Array(held[shownCount...]))
        state = .holding(held, rows: rows, shownCount: held.count)
      }
    }
  }

  package func waitForReader() async { await pager?.waitUntilWritten() }

  /// The program in PAGER, otherwise `less`; nil if it isn't installed.
  private static func pagerCommand() -> [String]? {
    let configured = getenv("PAGER").map { String(cString: $0) } ?? ""
    let words = configured.split(separator: " ").map(String.init)
    let program = words.isEmpty ? ["less"] : words
    return ChildProcess.isInstalled(program[0]) ? program : nil
  }

  private var pager: PipedProgram? {
    state.withLock { state in
      if case .paging(let pager) = state { pager } else { nil }
    }
  }

  /// Prints what was held back, and waits until the user leaves the pager.
  package func end() async {
    flush()
    guard let pager else { return }
    await pager.end()
    screen.takeTerminalBack()
  }

  /// The number of screen rows that a text's complete lines take. Colours take no space.
  package static func rows(of bytes: [UInt8], columns width: Int) -> Int {
    bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).dropLast().reduce(0) { rows, line in
      let text = String(decoding: line, as: UTF8.self).withoutColors
      return rows + max(1, (text.columnCount + width - 1) / width)
    }
  }
}
