import ShellLanguage
import ShellSyntax
import SystemShell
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
  /// Those that a Unix shell has for changing local files.
  private static let fileCommands: Set = ["cp", "mkdir", "mv", "rm", "rmdir"]
  /// The commands that mean the same in etch and in Bash.
  private static let sharedCommands: Set = ["echo", "exit", "sleep"]

  /// Classifies a script's statement, and parses the command that it stands for.
  package func read(_ statement: Statement) -> (line: Line, kind: LineKind) {
    read(statement) { session.line(statement) }
  }

  package func read(_ step: Block.Step) -> (line: Line, kind: LineKind) { read(step.statement) { session.line(step) } }

  private func read(_ statement: Statement, asItIs: () -> Line) -> (line: Line, kind: LineKind) {
    let kind = LineKind(statement, session.table, session.settings, exported: session.script.exported)
    if let pasted = kind.pasted { return (session.line(pasted.statement).pasted(asEtcdctl: pasted.isForEtcdctl), kind) }
    return (kind.unwrapped.map(session.line) ?? asItIs(), kind)
  }

  /// True for a line without a command that follows a line which needs a password, or that is a lone word in a file.
  package func mayBePassword(_ line: Line, of kind: LineKind) -> Bool {
    guard case .own = kind, case .failure = line.command, line.assignedName == nil,
      let first = line.statement.words.first,
      !session.parser.beginsCommand(first.text)
    else { return false }
    guard line.statement.words.count == 1 else {
      return mayPrecedePassword && !first.looksLikeFlag  // Flags may precede a command.
    }
    return mayPrecedePassword || (script?.name != "-c" && !session.table.resemblesCommand(first))
  }

  /// Like ``check(_:of:)``, but also points out etch's own lines if they may have been meant for Bash.
  ///
  /// - Returns: false for an `export` line, which the check has already applied, so that nothing is left to run.
  package mutating func admit(_ line: Line, of kind: LineKind) async throws -> Bool {
    // Most lines are a valid `put` or `del`, which nothing below concerns.
    if case .own = kind, case .success(let parsed) = line.command, parsed.command.plainWrite != nil,
      parsed.nesting == nil
    {
      mayPrecedePassword = false
      return true
    }
    if mayBePassword(line, of: kind) {
      throw ShellError(
        "this line is not a command; it is not shown, because it may be a password",
        remedy: mayPrecedePassword
          ? "give the password on the command's line; `user` reads it from the next line with --interactive=false"
          : "use `help` to list the commands",
        at: line.statement.words.first)
    }
    // A password that looks like an assignment may be given twice.
    mayPrecedePassword = line.mayPrecedePassword || (mayPrecedePassword && line.statement.words[0].isAssignment)
    try await check(line, of: kind)
    switch kind {
    case .own, .prefixed, .compound:
      if case .own = kind, let error = errorWithSystemMeaning(of: line) { throw error }
      if case .own = kind { try refuseHomeDirectory(in: line.statement) }
      if !line.onlyComputes, LineKind.substitutesClient(line.statement, session.table) { try recordClientLine() }
      if let refusal = refusal(ofBashCommandIn: line) {
        if isShellScript { throw refusal }
        pendingRefusal = pendingRefusal ?? refusal
      } else if pendingNote == nil {
        pendingNote = bashDifferenceWarning(for: line)
      }
    case .client(let pasted):
      try recordClientLine()
      if pasted.isForEtcdctl, let consumer = line.call.consumer, consumer.kind == .put {
        throw ShellError.badArguments(
          "`| put` cannot follow `etcdctl`, which prints more than the value",
          remedy: "remove `etcdctl` and its connection flags; the programs then get only the value, without the key",
          at: consumer.statement.words.first)
      }
      if let tail = PastedTail(of: line.statement) { try check(tail, of: pasted, line) }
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

  private mutating func recordClientLine() throws(ShellError) {
    hasClientLines = true
    // A pipe can't be read ahead, so only this line shows that an earlier one was meant for Bash.
    if let refusal = pendingRefusal.take() { throw refusal }
  }

  /// Throws for `cd $HOME/backups` or `mkdir $HOME/backups`, which would succeed without any effect on files.
  private func refuseHomeDirectory(in statement: Statement) throws(ShellError) {
    guard ["cd", "mkdir"].contains(where: statement.words[0].isKeyword), session.variables.values["HOME"] == nil,
      let path = statement.commandWords.first(where: { $0.references.contains { $0 == "HOME" && $1.lowerBound == 0 } })
    else { return }
    throw .badArguments(
      "$HOME is a local path, but \(statement.words[0].text) is etch's command for keys",
      remedy: "for files, write their full paths, and put ! before mkdir", at: path)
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

  /// Throws or notes if a pipe or redirection would behave differently than in Bash.
  private func check(_ tail: PastedTail, of pasted: PastedCommand, _ line: Line) throws(ShellError) {
    if tail.changesShell {
      throw .badArguments(
        "a separate shell runs the rest of this line, so a change to that shell would be lost for the following lines",
        remedy:
          "move the change to a line of its own; if only this line needs it, use parentheses: (cd DIR && PROGRAM)",
        at: tail.sign)
    }
    guard !pasted.isForEtcdctl, let parsed = try? line.command.get(), parsed.command.name == "get", parsed.flags.isEmpty
    else { return }
    let message = "in a script, `etch get` passes on only the value, without the key"
    try session.notePossibleMistake(Warning(message, remedy: generalRemedy, at: tail.sign, repetition: .once))
  }

  /// The error of a line such as `rm -rf work`, whose own remedy would lead to keys although it may be about local files.
  private func errorWithSystemMeaning(of line: Line) -> ShellError? {
    guard var error = line.usageError, line.mistake == nil, !line.failsForAnyValues(with: error) else { return nil }
    let words = Array(line.statement.words.drop { $0.text == "time" })
    guard let name = words.first?.text else { return nil }
    if name == "set", words.dropFirst().first?.looksLikeFlag == true {  // As in `set -x`.
      return CommandSpelling.advice(for: words).map(error.advising)
    }
    let mayMeanProgram =
      !session.table.beginsCommand(name) || (isShellScript && Self.conflictingCommands.contains(name))
    // After a `!`, the system shell would also run any etch command that follows a separator.
    let isOneCommand = Separator(among: words) == nil && line.call.hasOnlyArguments
    guard Self.fileCommands.contains(name) || (mayMeanProgram && isOneCommand), words.count > 1,
      !SystemLine.stateBuiltins.contains(name), session.variables.findsProgram(name),
      error.remedy?.contains("put ! before") != true
    else { return nil }
    let ownWay = error.remedy.map { "; otherwise, \($0)" } ?? ""
    error.remedy = "to run the system's `\(name)`, put ! before it\(ownWay)"
    return error
  }

  /// The warning for a valid etch line that would do something else in Bash; nil for any other line.
  private func bashDifferenceWarning(for line: Line) -> Warning? {
    guard let first = line.statement.words.first(where: { $0.text != "time" }) else { return nil }
    let name = first.text
    guard Self.sharedCommands.contains(name) || Self.conflictingCommands.contains(name) || name == "!",
      let parsed = try? line.command.get()
    else { return nil }
    if Self.sharedCommands.contains(name) {
      if line.mistake == nil, (try? agreement.check(line)) != nil { return nil }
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
    case .failure(let error): return error
    case .success(let parsed):
      guard parsed.words.count > parsed.command.maximumWords else { return nil }
      var error = parsed.tooManyArguments()
      error.remedy = error.remedy ?? "write one `\(parsed.command.name)` line for each key or directory"
      return error
    }
  }
}
