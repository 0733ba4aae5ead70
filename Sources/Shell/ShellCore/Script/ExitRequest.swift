import ShellLanguage

/// Thrown by `exit` to end the session.
package struct ExitRequest: Error {
  /// Nil to use the session's current status.
  package var status: Int32?
  /// True if `status` is the argument of `exit`. False if it is nil, or is the script's status after a bare `exit`.
  package var isGiven: Bool

  package init(status: Int32? = nil) {
    self.status = status
    isGiven = status != nil
  }
}

/// Thrown by a command that has already reported its failure.
package struct ExitAfterReport: Error {
  package var status: Int32
  /// A short version of the reported failure, for machine-readable output.
  package var summary: ShellError

  package init(status: Int32, summary: ShellError? = nil) {
    self.status = status
    self.summary = summary ?? ShellError("exit status \(status)")
  }

  package init(status: Int32, message: String) { self.init(status: status, summary: ShellError(message)) }

  /// A command's "no", which its output has already shown.
  package init(status: Int32, no message: String) { self.init(status: status, summary: ShellError(message).asNo) }
}
