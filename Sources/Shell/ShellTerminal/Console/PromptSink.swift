import LineEditing
import Synchronization

/// Writes to a terminal with a line editor: above the line that is being typed, or directly if there is none.
package final class PromptSink: Console.Sink {
  private struct State {
    var isReading = false
    /// Notices that arrived while a command was running.
    var held = ""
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
  /// among the results.
  package func announce(_ line: String) {
    state.withLock { state in
      if state.isReading { editor.print(line) } else { state.held += line + "\n" }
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
    state.withLock { state in
      state.isReading = true
      if !state.held.isEmpty { editor.print(state.held) }
      state.held = ""
    }
  }

  private func endReading() { state.withLock { $0.isReading = false } }
}
