import ShellInput
import ShellLanguage

/// The help for a script that needs the modules above this one.
package protocol ScriptReviewer: Sendable {
  /// Reports the first line for a system shell at which the files would stop, before any of their lines has run.
  ///
  /// - Returns: the exit status.
  func preflight(_ readers: [ScriptReader], in session: Session) async -> Int32

  /// The error with the line that works in a script, if the statement works only at the prompt.
  func advising(_ error: ShellError, about statement: Statement, in session: Session) -> ShellError
}
