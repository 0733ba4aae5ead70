import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellTerminal

/// A message about something that looks like a mistake, but that a correct job may do. A mistake is an error.
///
/// Issue a warning before the action that it is about, so that `--warnings-as-errors` can prevent that action.
package struct Warning: Sendable {
  package enum Repetition: Sendable {
    case always
    /// The same text is shown once in a session.
    case once
  }

  fileprivate enum Severity {
    case warning
    /// A note about something that may be either a mistake or intended. It fails only `--warnings-as-errors=all`.
    case possibleMistake
    /// A note that is never an error.
    case information
  }

  package static let label = "warning: "
  package static let noteLabel = "note: "

  package let problem: ShellError
  let repetition: Repetition
  fileprivate var severity = Severity.warning

  package init(
    _ message: String, cause: String? = nil, remedy: String? = nil, run commands: [SuggestedCommand] = [],
    at word: Word? = nil, repetition: Repetition = .always
  ) {
    problem = .badArguments(message, cause: cause, remedy: remedy, run: commands, at: word)
    self.repetition = repetition
  }

  /// The message for etcdctl's `del A B`, in which a stray space can delete any number of keys.
  package static func impliedRange(from first: String, to end: String) -> String {
    "deleting every key from \(first) up to, but not including, \(end); pass --range to suppress this warning"
  }

  package var asNote: Warning { with(.information) }
  package var asPossibleMistake: Warning { with(.possibleMistake) }

  private func with(_ severity: Severity) -> Warning {
    var note = self
    note.severity = severity
    return note
  }

  fileprivate var label: String { severity == .warning ? Self.label : Self.noteLabel }

  /// The error that `--warnings-as-errors` makes of the warning.
  fileprivate var error: ShellError {
    let flag = "--\(GlobalFlags.warningsAsErrors.flag.name)"
    var error = problem
    error.footnote =
      severity == .warning
      ? "  note:   this warning is an error because of \(flag)"
      : "  note:   this possible mistake is an error because of \(flag)=all"
    return error
  }

  /// Throws the warning if `--warnings-as-errors` applies to it.
  package func enforce(_ settings: Settings) throws(ShellError) {
    switch (severity, settings.warningsAsErrors) {
    case (.warning, .on), (.warning, .all), (.possibleMistake, .all): throw error
    default: break
    }
  }

  /// Prints or throws the warning before a session has begun.
  package func issue(on console: Console, with settings: Settings) throws(ShellError) {
    try enforce(settings)
    console.writeErrorLine(label + problem.text())
  }
}

extension Session {
  /// Prints a warning, or throws it if this session treats it as an error.
  package func warn(_ warning: Warning) throws(ShellError) {
    try warning.enforce(settings)
    show(warning)
  }

  /// Prints a note about something that may be intended, or throws it under `--warnings-as-errors=all`.
  package func notePossibleMistake(_ note: Warning) throws(ShellError) { try warn(note.asPossibleMistake) }

  /// Prints a note that only informs. It never changes the exit status.
  package func note(_ note: Warning) { show(note.asNote) }

  /// Prints a warning about something that has already happened. With `--warnings-as-errors`, the running or the
  /// next command fails, or else the session does.
  package func warnAfterwards(_ warning: Warning) {
    guard settings.treatsWarningsAsErrors else { return show(warning) }
    console.writeErrorLine(Warning.label + describe(warning.error))
    script[\.lateWarning] = warning.problem
  }

  /// Like ``warnAfterwards(_:)``, but prints immediately, even while a child process still has the terminal.
  func warnAtOnce(_ message: String) {
    if settings.treatsWarningsAsErrors { script[\.lateWarning] = Warning(message).problem }
    console.writeAtOnce(Warning.label + message + "\n")
  }

  /// Throws if ``warnAfterwards(_:)`` has turned a warning into an error since the last call.
  func checkLateWarning() throws(ExitAfterReport) {
    guard let problem = script.takeLateWarning() else { return }
    throw ExitAfterReport(status: problem.status, summary: problem)
  }

  private func show(_ warning: Warning) {
    let problem = warning.problem
    if warning.repetition == .once, !script.recordShown(problem) { return }
    var location = ""
    if let name = input.scriptName, let line = problem.line, let column = problem.column {
      location = "\(name):\(line):\(column): "
    }
    console.writeErrorLine(warning.label + location + describe(problem))
  }
}

extension Invocation {
  /// Prints a warning, or throws it if the session treats warnings as errors.
  package func warn(_ message: String) throws(ShellError) {
    let mask = secretMask(for: command.name.split(separator: " ").map { Word(String($0)) } + words)
    try session.warn(Warning(mask.applied(to: message)))
  }

  package func note(_ message: String) { session.note(Warning(message)) }
}
