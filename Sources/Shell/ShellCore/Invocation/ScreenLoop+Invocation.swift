import LineEditing
import ShellLanguage
import ShellTerminal

extension ScreenLoop {
  /// - Parameter remedy: the advice to show if full-screen output is unavailable.
  /// - Throws: if the session has no terminal that can move its cursor.
  package convenience init(for invocation: Invocation, remedy: String) throws(ShellError) {
    let session = invocation.session
    guard session.console.isTerminal, !invocation.audience.isPipe, LineEditor.isPossible() else {
      throw ShellError(
        "\(invocation.command.name) needs a terminal that supports full-screen output", remedy: remedy,
        status: ExitStatus.unsupported)
    }
    self.init(on: session.console, isColored: session.console.isColored && session.settings.isColored)
  }
}
