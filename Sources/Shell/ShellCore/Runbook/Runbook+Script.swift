import ShellLanguage
import ShellTerminal
import Vocabulary

// A script may mix etch's own lines with lines that were written for a system shell, such as `etcdctl put /a 1`.
extension Runbook {
  /// etch's commands that Bash has too, as a builtin or a standard program, but with another meaning.
  private static let conflictingCommands: Set = [
    "alias", "at", "cd", "cp", "diff", "du", "export", "find", "grep", "jobs", "kill", "ls", "mkdir", "mv", "pwd", "rm",
    "rmdir", "set", "source", "tree", "unalias", "watch",
  ]
  /// Those among them that would change keys, or decide where later lines do.
  private static let changingCommands: Set = ["cd", "cp", "mv", "rm", "set"]
  /// The commands that mean the same in etch and in Bash.
  private static let sharedCommands: Set = ["echo", "exit", "sleep"]
  /// A failing line that begins with one of these can only be from a shell script.
  private static let shellKeywords: Set = ["if", "for", "while", "until", "case", "function", "trap", "[", "[["]

  /// Classifies a script's statement, and parses the command that it stands for.
  package func read(_ statement: Statement) -> (line: Line, kind: LineKind) {
    let kind = LineKind(statement, session.table, session.settings, exported: session.script.exported)
    if let pasted = kind.pasted { return (session.line(pasted.statement).pasted(asEtcdctl: pasted.isForEtcdctl), kind) }
    let line = session.line(statement)
    guard case .own = kind else { return (line, kind) }
    return (session.lineStoringPipeline(line) ?? line, kind)
  }

  /// True for a line without a command that follows a line which needs a password.
  package func mayBePassword(_ statement: Statement) -> Bool {
    guard mayPrecedePassword, let first = statement.words.first else { return false }
    if first.looksLikeFlag, statement.words.count > 1 { return false }  // Flags may precede a command.
    guard case .own = LineKind(statement, session.table, session.settings, exported: session.script.exported) else {
      return false
    }
    return !session.table.beginsCommand(first.text) && session.settings.aliases[first.text] == nil
  }

  /// Like ``check(_:of:)``, but also points out etch's own lines if they may have been meant for Bash.
  ///
  /// - Returns: false for an `export` line, which the check has already applied, so that nothing is left to run.
  package mutating func admit(_ line: Line, of kind: LineKind) async throws -> Bool {
    defer { recordBlock(openedBy: line) }
    if mayBePassword(line.statement) {
      throw ShellError(
        "this line is not a command; it is not shown, because it may be a password",
        remedy: "to take a password from the next line, add --interactive=false to the line before, and give it once",
        at: line.statement.words.first)
    }
    mayPrecedePassword = line.mayPrecedePassword
    try await check(line, of: kind)
    switch kind {
    case .own, .compound:
      if let error = line.usageError, let explained = explaining(error, ifMeantForBash: line) {
        throw explained
      }
      if let refusal = refusal(ofBashCommandIn: line) {
        if isShellScript { throw refusal }
        pendingRefusal = pendingRefusal ?? refusal
      } else if pendingNote == nil {
        pendingNote = bashDifferenceWarning(for: line)
      }
    case .client(let pasted):
      hasClientLines = true
      // A pipe can't be read ahead, so only this line shows that the earlier one was meant for Bash.
      if let refusal = pendingRefusal.take() { throw refusal }
      if let tail = PastedTail(of: line.statement), let message = caveat(about: tail, of: pasted, line) {
        try session.notePossibleMistake(Warning(message, remedy: generalRemedy, at: tail.sign, repetition: .once))
      }
    case .export(let words):
      if let unsupported = words.first(where: { !$0.isClientVariable }) {
        try session.notePossibleMistake(Warning("`export` sets only ETCDCTL_ variables in etch", at: unsupported))
      }
      return false
    }
    if hasClientLines, let note = pendingNote.take() {
      try note.asPossibleMistake.enforce(session.settings)
      if !hasShownNote { session.note(note) }
      hasShownNote = true
    }
    return true
  }

  private var isShellScript: Bool { hasClientLines || script?.looksLikeShellScript == true }

  /// The error for a line such as `rm -r work` in a shell script, where it was probably meant for local files.
  private func refusal(ofBashCommandIn line: Line) -> ShellError? {
    guard case .success = line.command, let first = line.statement.words.first(where: { $0.text != "time" }),
      Self.changingCommands.contains(first.text)
    else { return nil }
    let name = first.text
    // A line that begins with `etch` ignores the current directory, so `etch cd` would be no repair.
    let remedy =
      switch name {
      case "cd": "remove the line, and write the full name of each key and file"
      case "set": "for a key, write `etch set` and its full name; otherwise, remove the line"
      default: "for keys, put `etch` before the line and write their full names; for files, put ! before it"
      }
    return .badArguments(
      "in a script with lines for Bash, `\(name)` may be Bash's command or etch's", remedy: remedy, at: first)
  }

  /// Describes how an accepted pipe or redirection behaves differently than in Bash; nil if it doesn't.
  private func caveat(about tail: PastedTail, of pasted: PastedCommand, _ line: Line) -> String? {
    if tail.changesShell {
      return "a separate shell runs the rest of this line, so it has no effect on the following lines"
    }
    if tail.handlesFailure { return "`||` does not apply to this command, so the script stops if the command fails" }
    guard !pasted.isForEtcdctl, let parsed = try? line.command.get(), parsed.command.name == "get", parsed.flags.isEmpty
    else { return nil }
    return "in a script, `etch get` passes on only the value, without the key"
  }

  /// Sets ``mayBeInBlock`` if a refused line, such as `if …; then` or `… || exit`, makes later lines conditional.
  mutating func recordBlock(openedBy line: Line) {
    guard case .failure = line.command, let last = line.statement.words.last, last.endsBare else { return }
    let opensBlock = ["then", "do", "in", "&&", "||"].contains(last.text) || last.bytes.last == UInt8(ascii: "{")
    if opensBlock || line.statement.words.contains(where: { $0.isKeyword("exit") }) { mayBeInBlock = true }
  }

  /// Adds an explanation to the error if the line seems to be written for Bash; otherwise returns nil.
  private func explaining(_ original: ShellError, ifMeantForBash line: Line) -> ShellError? {
    let words = line.statement.words
    let name = words[0].text
    var error = original
    let setsOption = name == "set" && words.dropFirst().first?.text.wholeMatch(of: /-[a-zE]+;?/) != nil
    if setsOption || Self.shellKeywords.contains(name) {
      error.cause = "etch does not support Bash's `\(name)`"
      guard ["for", "while", "until"].contains(name) else {
        let ownWay = isShellScript ? nil : CommandSpelling.first(matching: words)?.remedy
        return error.advising(ownWay ?? generalRemedy)
      }
      // Replace the error, which may be about the loop's variable, with one that leads to `each`.
      var unknown = session.table.unknownCommand(words[0])
      unknown.cause = error.cause
      return unknown
    }
    guard isShellScript else { return nil }
    // The error's own remedy leads to a command for keys, but the line may be about local files.
    let systemRemedy = "to run the system's `\(name)`, put ! before it"
    let isProgram = session.variables.findsProgram(name) && !SystemLine.stateBuiltins.contains(name)
    if Self.conflictingCommands.contains(name) {
      error.cause = error.cause ?? "this is etch's own `\(name)`, and not the system's"
      return isProgram ? error.advising("\(systemRemedy); for etch's, see `help \(name)`") : error
    }
    if session.table.beginsCommand(name) { return nil }
    let isPlainWord = name.allSatisfy(\.isLetter) && !SystemLine.stateBuiltins.contains(name)
    if isPlainWord, !ChildProcess.isInstalled(name) { return nil }  // Probably a mistyped etch command.
    error.cause = error.cause ?? "etch does not support a system shell's other commands and assignments"
    if CommandSpelling.first(matching: words) != nil { return isProgram ? error.advising(systemRemedy) : error }
    let isPlainAssignment = !error.commands.isEmpty && agreement.isExact(line)
    return isPlainAssignment ? error : error.advising(generalRemedy)
  }

  /// The warning for a valid etch line that would do something else in Bash; nil for any other line.
  private func bashDifferenceWarning(for line: Line) -> Warning? {
    guard let first = line.statement.words.first(where: { $0.text != "time" }) else { return nil }
    let name = first.text
    guard Self.sharedCommands.contains(name) || Self.conflictingCommands.contains(name) || name == "!",
      let parsed = try? line.command.get()
    else { return nil }
    if Self.sharedCommands.contains(name) {
      let hasEchoOption = ["-n", "-e", "-E", "-ne", "-en"].contains(parsed.words.first?.text)
      if !hasEchoOption, line.mistake == nil, agreement.isExact(line) { return nil }
    } else if parsed.command.runsSystemLine {
      // Only `! COMMAND` with a space needs the note, because in Bash that negates the exit status.
      guard parsed.words.first?.text.hasPrefix(" ") == true else { return nil }
    }
    return Warning(
      "this is etch's own `\(name)`, which does not do what the line would do in Bash",
      cause: "lines without `etcdctl` or `etch` are etch's commands, so `ls` and `grep` act on keys",
      remedy: "for a system program, put ! before it; for keys, remove `etcdctl` and `etch` from the other lines",
      at: first,
      repetition: .once)
  }
}

extension Line {
  /// The error that a script gets for the line's words. Only the prompt accepts several names, as in `rm a b`.
  fileprivate var usageError: ShellError? {
    switch command {
    case .failure(let error): error
    case .success(let parsed): parsed.words.count > parsed.command.maximumWords ? parsed.tooManyArguments() : nil
    }
  }
}
