import ShellFlags
import ShellLanguage

// `&&`, `||` and `;` separate commands in a Unix shell, but not in a script. A line in which they were meant that way
// must not run in part and then succeed.
extension LineReader {
  /// Throws if the command would take a separator as text.
  ///
  /// - Parameter ownWords: the command's name, flags and arguments.
  mutating func checkSeparators(in parsed: CommandTable.Parsed, _ ownWords: ArraySlice<Word>) throws(ShellError) {
    if parsed.command.syntax == .definition { return }  // An alias is checked when it is used.
    try refuseTrailingOperator()
    try refuseUnfinishedSystemLine(in: parsed)
    if parsed.command.syntax == .requests { return }  // A transaction has its own use for `;`.
    let programWords = parsed.words.dropFirst(parsed.startOfProgram ?? parsed.words.count)
    for (word, next) in zip(ownWords, ownWords.dropFirst()) where word.separatesCommands {
      let isForProgram = programWords.contains(word)
      let precedesCommand = next.isBare && (table.beginsCommand(next.text) || settings.aliases[next.text] != nil)
      // A semicolon is also punctuation, as in `echo done; next step`.
      guard word.joinsCommands || word.isKeyword(";") || isForProgram || precedesCommand else { continue }
      let separator = word.endsInSemicolon ? ";" : word.text
      refusedOperator = word
      // A line after a watch would never run.
      let mayBeSplit = !isForProgram || (precedesCommand && !parsed.effects.contains(.keepsRunning))
      throw .badArguments(
        isForProgram
          ? "\(separator) would be passed to the program as an argument"
          : "\(separator) would be an argument of \(parsed.command.name), and not the end of the command",
        remedy: mayBeSplit
          ? ShellError.remedy(forSeparator: separator)
          : "to combine programs, use `-- sh -c 'A \(separator) B'`; to pass `\(separator)` on, quote it",
        at: word)
    }
  }

  /// Without this, `get /a &&` would succeed with `&&` as the end of a range, and the next line would always run.
  private mutating func refuseTrailingOperator() throws(ShellError) {
    let last = words[words.count - 1]
    guard last.joinsCommands else { return }
    if mistake?.line == last.line, mistake?.column == last.column { mistake = nil }  // This error says more.
    refusedOperator = last
    let remedy =
      last.sign == .pipe
      ? "write the whole pipeline on one line; if `|` is meant as text, quote it"
      : ShellError.remedy(forSeparator: last.text)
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

  /// Throws if a space follows the backslash that was to continue the line. The line would run without its second half.
  mutating func refuseSpaceAfterBackslash() throws(ShellError) {
    guard let last = words.last, last.origin == .quoted, !statement.isBackground else { return }
    let isSystemLine = last.quotedSource == nil && words.dropLast().last?.isKeyword("!") == true
    guard isSystemLine ? last.endsInEscapedBlankForSystemShell : last.endsInEscapedBlank else { return }
    refusedOperator = last
    throw .badArguments(
      "a space follows the backslash at the end of the line, so the command would not continue on the next line",
      remedy: "remove the space; if the argument ends with a space, quote it", at: last)
  }
}

extension ShellError {
  /// How a script can get the effect of `&&`, `||`, `;` or `&`.
  static func remedy(forSeparator separator: String) -> String {
    let quoting = "if `\(separator)` is meant as text, quote it"
    switch separator {
    case "||":  // On its own line, the next command would run after a success, and not after a failure.
      return """
        etch has no `||`: a script stops at its first error; for a conditional write, use `txn if`, and to accept a \
        missing key or an existing name, add --missing-ok or --exists-ok; \(quoting)
        """
    case "&&": return "write each command on its own line, and run the script without --keep-going; \(quoting)"
    default: return "write each command on its own line; \(quoting)"
    }
  }
}

extension Word {
  /// True for an unquoted `&&` or `||`, and for a word that ends in an unquoted `;`.
  fileprivate var separatesCommands: Bool { endsInSemicolon || (joinsCommands && sign == nil) }

  /// True if the word was typed with a backslash and a space or tab at its end.
  var endsInEscapedBlank: Bool {
    guard let last = bytes.last, RequestLine.isBlank(last), origin != .hereDocument else { return false }
    return quotedSource?.last == last
  }

  fileprivate var endsInEscapedBlankForSystemShell: Bool {
    guard let last = bytes.last, RequestLine.isBlank(last) else { return false }
    return SystemLineScanner(bytes.trimmed).isEscaping
  }
}
