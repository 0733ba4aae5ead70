import ShellFlags
import ShellLanguage

// `&&`, `||` and `;` separate commands in a Unix shell, but not in a script. A line in which they were meant that way
// must not run in part and then succeed.
extension LineReader {
  /// Throws if the command can't take a separator that it was given. Adds a note if it takes one as text.
  mutating func checkSeparators(in parsed: CommandTable.Parsed) throws(ShellError) {
    try refuseTrailingOperator(after: parsed)
    try refuseUnfinishedSystemLine(in: parsed)
    // A transaction has its own use for `;`, and an alias is checked when it is used.
    guard parsed.command.syntax != .requests, parsed.command.syntax != .definition else { return }
    let programStart = parsed.startOfProgram ?? parsed.words.count
    for (index, word) in parsed.words.enumerated() where word.separatesCommands {
      let next = parsed.words.dropFirst(index + 1).first
      let command = next.flatMap { $0.isBare && isCommand($0.text) ? $0 : nil }
      if index >= programStart, !word.endsInSemicolon {
        try checkProgramArgument(word, before: next, command: command, of: parsed)
      } else if let command, notes.isEmpty {
        let separator = word.endsInSemicolon ? ";" : word.text
        let mayLoseCondition = separator == "&&" && settings.keepsGoing
        notes.append(
          Warning(
            "\(separator) is treated as text here, so `\(command.text)` does not run as a command",
            remedy: mayLoseCondition
              ? ShellError.remedyForConditionWhenKeepingGoing : parsed.remedy(forSeparator: separator), at: word))
      }
    }
  }

  private func isCommand(_ name: String) -> Bool { table.beginsCommand(name) || settings.aliases[name] != nil }

  private mutating func refuseTrailingOperator(after parsed: CommandTable.Parsed) throws(ShellError) {
    let last = words[words.count - 1]
    guard last.joinsCommands, parsed.redirection != nil || !table.takesAsText(last, in: parsed) else { return }
    // Drop the warning that the operator is treated as text, which would contradict the error.
    warnings.removeAll { $0.problem.line == last.line && $0.problem.column == last.column }
    refusedOperator = last
    let remedy =
      last.sign == .pipe
      ? "write the whole pipeline on one line; if `|` is meant as a name, quote it"
      : parsed.remedy(forSeparator: last.text, quotedAs: "a name")
    throw .badArguments("a line cannot end with \(last.text)", remedy: remedy, at: last)
  }

  /// The lines are not joined as in a Unix shell, because the next one may be etch's own, such as `rm`.
  private mutating func refuseUnfinishedSystemLine(in parsed: CommandTable.Parsed) throws(ShellError) {
    guard let sign = parsed.systemLine?.trailingOperator else { return }
    refusedOperator = words.last
    throw .badArguments(
      "a line cannot end with \(sign)",
      remedy: "if the next line is for the system shell too, end this line with `\(sign) \\`", at: words.last)
  }

  /// Checks an `&&` or `||` that a program would receive. That is intended in `lock NAME -- ssh HOST a && b`.
  ///
  /// - Parameter command: the `next` word, if it names an etch command.
  private mutating func checkProgramArgument(
    _ word: Word, before next: Word?, command: Word?, of parsed: CommandTable.Parsed
  ) throws(ShellError) {
    let message = "\(word.text) is passed to the program as an argument"
    let shell = "to combine programs, use `-- sh -c 'A \(word.text) B'`"
    // The prompt reads on after a final operator, so that the next line of a paste doesn't run by itself.
    let isLast = next.map { statement.isJoined && $0.line > word.line } ?? true
    let isOnlyInEtch =
      command.map { !variables.findsProgramOrBuiltin($0.text) } ?? false
    guard isLast || isOnlyInEtch else {
      if notes.isEmpty { notes.append(Warning(message, remedy: "\(shell); to silence this note, quote it", at: word)) }
      return
    }
    refusedOperator = word
    // A line after a watch would never run.
    let mayBeSplit = isOnlyInEtch && !parsed.effects.contains(.keepsRunning)
    throw .badArguments(
      "\(word.text) would be passed to the program as an argument",
      remedy: mayBeSplit ? parsed.remedy(forSeparator: word.text) : "\(shell); to pass `\(word.text)` on, quote it",
      at: word)
  }
}

extension CommandTable.Parsed {
  /// How a script can get the effect of `&&`, `||`, `;` or `&` after this command.
  func remedy(forSeparator separator: String, quotedAs meaning: String = "text") -> String {
    let quoting = "if `\(separator)` is meant as \(meaning), quote it"
    // On its own line, the command after `||` would run after a success, and not after a failure.
    guard separator == "||" else { return "write each command on its own line; \(quoting)" }
    let alternative =
      if command.flags.contains(where: { $0.name == "exists-ok" }) {
        "to accept an existing name, add --exists-ok"
      } else if command.flags.contains(where: { $0.name == "missing-ok" }) {
        """
        add --missing-ok, or write a default with `txn if version(KEY) = 0 then put KEY VALUE` (`put --if-absent` \
        fails if the key exists)
        """
      } else {
        "for a conditional write, use `txn if`; to continue after errors, use --keep-going"
      }
    return "etch has no `||`: \(alternative); \(quoting)"
  }
}

extension ShellError {
  package static let remedyForConditionWhenKeepingGoing = """
    with --keep-going, a command on its own line runs even after a failure; turn that off first with \
    `:set keep-going off`, or use `txn if`
    """
}

extension Word {
  /// True for an unquoted `&&` or `||`, and for a word that ends in an unquoted `;`.
  fileprivate var separatesCommands: Bool { endsInSemicolon || (joinsCommands && sign == nil) }
}
