import LineEditing
import Synchronization

/// Writes to a terminal with a line editor: above the line that is being typed, or directly if there is none.
package final class PromptSink: Console.Sink {
  private struct Notice {
    let line: String
    let subject: String?
    let isStillTrue: @Sendable () -> Bool
  }

  private struct State {
    var isReading = false
    /// Notices that arrived while a command was running.
    var held: [Notice] = []
  }

  private let editor: LineEditor
  private let state = Mutex(State())

  package init(editor: LineEditor) { self.editor = editor }

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    state.withLock { state in
      if state.isReading {
        editor.print(String(decoding: bytes, as: UTF8.self))
      } else {
        FileSink().write(bytes, toErrors: toErrors)
      }
    }
  }

  /// Prints a notice above the line being typed. While a command runs, holds the notice back, so that it doesn't end up
  /// among the results. A held notice is dropped if a later one has the same `subject`, or if it is no longer true.
  package func announce(
    _ line: String, about subject: String? = nil, while isStillTrue: @escaping @Sendable () -> Bool = { true }
  ) {
    state.withLock { state in
      if state.isReading { return editor.print(line) }
      if let subject { state.held.removeAll { $0.subject == subject } }
      state.held.append(Notice(line: line, subject: subject, isStillTrue: isStillTrue))
    }
  }

  /// Redraws the prompt with its current text.
  package func promptChanged() { editor.promptChanged() }

  /// Suggests a line while the next one is empty.
  package func suggest(_ line: String) { editor.suggest(line) }

  /// Reads a line without showing it.
  package func readSecret(_ prompt: String) async -> String? {
    beginReading()
    defer { endReading() }
    return await editor.readSecret(prompt: prompt)
  }

  /// Reads a line. Output that arrives meanwhile is printed above it.
  package func readLine(_ prompt: @autoclosure @escaping @Sendable () -> Prompt, start: LineStart? = nil) async -> Input
  {
    beginReading()
    defer { endReading() }
    return await editor.readLine(prompt: prompt(), start: start)
  }

  private func beginReading() {
    // Check the notices outside the lock, because an embedded cluster holds its own lock while it announces an event.
    let current = state.withLock { exchange(&$0.held, with: []) }.filter { $0.isStillTrue() }
    state.withLock { state in
      state.isReading = true
      let lines = (current + exchange(&state.held, with: [])).map { $0.line + "\n" }
      if !lines.isEmpty { editor.print(lines.joined()) }
    }
  }

  /// Direct writes can now overtake output that the editor has yet to print. Waiting for that output here would lose a
  /// Ctrl-C, because the line's command has no interrupt handler yet.
  private func endReading() { state.withLock { $0.isReading = false } }
}
