import ShellInput

/// Script checks that a higher-level module implements, because they need code that ShellCore can't import.
package protocol ScriptReviewer: Sendable {
  /// Checks files before they run, and reports the first line that would be refused.
  ///
  /// - Returns: the exit status.
  func preflight(_ readers: [ScriptReader], in session: Session) async -> Int32
}
