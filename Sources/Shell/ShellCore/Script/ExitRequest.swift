import ShellLanguage

/// Thrown by `exit` to end the session.
package struct ExitRequest: Error {
  /// Nil to use the session's current status.
  package var status: Int32?
  /// True if `exit` was given a status as its argument.
  package var isGiven: Bool

  package init(status: Int32? = nil, isGiven: Bool? = nil) {
    self.status = status
    self.isGiven = isGiven ?? (status != nil)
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
}
