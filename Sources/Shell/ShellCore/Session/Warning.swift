import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellTerminal

/// A sign that the user has probably made a mistake. Correct use gives none.
///
/// Issue a warning before the action that it is about, so that `--warnings-as-errors` can prevent that action.
package struct Warning: Sendable {
  /// When the warning is an error even without `--warnings-as-errors`.
  package enum Refusal: Sendable { case always, strictOrTyped, strict, typed, never }

  package enum Repetition: Sendable {
    case always
    /// Shown until a script has had too many such warnings.
    case limited
    /// The same text is shown once in a session.
    case once
  }

  package static let label = "warning: "

  package let problem: ShellError
  let refusal: Refusal
  let repetition: Repetition
  /// True for something that a correct job may also do. It is shown like a warning, but is never an error.
  fileprivate var isNote = false

  package init(
    _ message: String, cause: String? = nil, remedy: String? = nil, run commands: [SuggestedCommand] = [],
    at word: Word? = nil, refusal: Refusal = .never, repetition: Repetition = .always
  ) {
    problem = .badArguments(message, cause: cause, remedy: remedy, run: commands, at: word)
    self.refusal = refusal
    self.repetition = repetition
  }

  package var asNote: Warning {
    var note = self
    note.isNote = true
    return note
  }

  fileprivate var label: String { isNote ? "note: " : Self.label }

  /// The error that `--warnings-as-errors` makes of the warning.
  fileprivate var error: ShellError {
    var error = problem
    error.footnote = "  note:   this warning is an error because of --\(GlobalFlags.warningsAsErrors.flag.name)"
    return error
  }

  /// Prints or throws the warning before a session has begun.
  package func issue(on console: Console, with settings: Settings) throws(ShellError) {
    if settings.treatsWarningsAsErrors, !isNote { throw error }
    console.writeErrorLine(label + problem.text(forPerson: false))
  }
}

extension Session {
  private static let warningLimit = 10

  /// Prints a warning, or throws it if this session treats it as an error.
  package func warn(_ warning: Warning) throws(ShellError) {
    if warning.isNote { return show(warning) }
    if refuses(warning) { throw warning.problem }
    if settings.treatsWarningsAsErrors { throw warning.error }
    show(warning)
  }

  /// Prints the same kind of message for something that a correct job may also do. It never changes the exit status.
  package func note(_ note: Warning) { show(note.asNote) }

  /// The same for a command of etcdctl. Under that name, scripts expect only etcdctl's own output.
  package func warnUnlessEtcdctl(_ warning: Warning) throws(ShellError) { if program == .etch { try warn(warning) } }

  /// Prints a warning about something that has already happened. With `--warnings-as-errors`, the running or the
  /// next command fails, or else the session does.
  package func warnAfterwards(_ warning: Warning) {
    guard settings.treatsWarningsAsErrors else { return show(warning) }
    console.writeErrorLine(Warning.label + describe(warning.error))
    script[\.lateWarning] = warning.problem
  }

  /// The same for a process that etch is stopping, which may still have the terminal.
  func warnAtOnce(_ message: String) {
    if settings.treatsWarningsAsErrors { script[\.lateWarning] = Warning(message).problem }
    console.writeAtOnce(Warning.label + message + "\n")
  }

  /// Throws once if ``warnAfterwards(_:)`` has reported an error.
  func checkLateWarning() throws(ExitAfterReport) {
    guard let problem = script.takeLateWarning() else { return }
    throw ExitAfterReport(status: problem.status, summary: problem)
  }

  private func refuses(_ warning: Warning) -> Bool {
    switch warning.refusal {
    case .always: true
    case .strictOrTyped: settings.isStrict || isAttended
    case .strict: settings.isStrict
    case .typed: isAttended
    case .never: false
    }
  }

  private func show(_ warning: Warning) {
    let problem = warning.problem
    if warning.repetition == .once, !script.noteShown(problem) { return }
    if warning.repetition == .limited, !isAttended {
      script[\.warningCount] += 1
      let count = script[\.warningCount]
      if count == Self.warningLimit + 1 {
        console.writeErrorLine(Warning.label + "further warnings are not shown; pass --check --strict to list them")
      }
      if count > Self.warningLimit { return }
    }
    var location = ""
    if let name = input.scriptName, let line = problem.line, let column = problem.column {
      location = "\(name):\(line):\(column): "
    }
    console.writeErrorLine(warning.label + location + describe(problem))
  }
}

extension Invocation {
  /// Prints a warning, or throws it if the session treats warnings as errors.
  package func warn(_ message: String) throws(ShellError) { try session.warn(Warning(message)) }

  /// Points out something that may well be intended.
  package func remark(_ message: String) { session.note(Warning(message)) }
}
