import ShellLanguage
import SystemShell

// `&&`, `||` and `;` that are left in a command, as after `each`. A line in which they were meant to separate commands
// must not run in part and then succeed.
extension TextRule {
  /// `put /a \ `, which would run without the second half that the next line has.
  static func spaceAfterBackslash(_ site: Site) -> ShellError? {
    guard let last = site.lastWord, last.origin == .quoted, !site.isBackground else { return nil }
    if site.command.command?.runsSystemLine == true, last.quotedSource == nil {
      guard last.bytes.last.map(RequestLine.isBlank) == true, SystemLineScanner(last.bytes.trimmed).isEscaping else {
        return nil
      }
    } else if !last.endsInEscapedBlank {
      return nil
    }
    return .badArguments(
      "a space follows the backslash at the end of the line, so the command would not continue on the next line",
      remedy: "remove the space; if the argument ends with a space, quote it", at: last)
  }

  /// `put /a 1;`. In a transaction, a semicolon ends a request.
  static func finalSemicolon(_ site: Site) -> ShellError? {
    guard let last = site.command.words.last, last.endsInSemicolon, let command = site.command.command,
      command.readsFlags, command.syntax != .requests
    else { return nil }
    return .badArguments(
      "the final semicolon would be part of the argument",
      remedy: "remove the semicolon, or quote the argument to keep it as typed", at: last)
  }

  /// `get /a &&`, which would succeed with `&&` as the end of a range, so that the next line would always run.
  static func trailingOperator(_ site: Site) -> ShellError? {
    guard let last = site.lastWord, site.command.command?.syntax != .definition else { return nil }
    if last.joinsCommands {
      let remedy = Separator(last)?.remedy ?? "write the whole pipeline on one line; if `|` is meant as text, quote it"
      return .badArguments("a line cannot end with \(last.text)", remedy: remedy, at: last)
    }
    if site.command.systemLine?.outline.endsInOpenBlock == true {
      return .badArguments(
        "a block in the system shell's text must end on the same line",
        cause: "everything after !, | or > goes to that shell",
        remedy:
          "write `if PIPELINE; then`; to run several commands for each line, write `PIPELINE | each NAME source FILE`",
        at: last)
    }
    // The lines are not joined as in a Unix shell, because the next one may be etch's own, such as `rm`.
    guard let sign = site.command.systemLine?.trailingOperator else { return nil }
    return .badArguments(
      "a line cannot end with \(sign)",
      remedy: "if the next line is for the system shell too, end this line with `\(sign) \\`", at: last)
  }

  /// `put /a 1 && put /b 2`. An alias is checked when it is used, and a transaction has its own use for `;`.
  static func separatorAsArgument(_ site: Site) -> ShellError? {
    let words = site.command.words
    guard let command = site.command.command, command.syntax != .definition, command.syntax != .requests else {
      return nil
    }
    let separators = zip(words, words.dropFirst()).compactMap { word, next in Separator(word).map { ($0, next) } }
    guard !separators.isEmpty else { return nil }
    let programWords = site.parser.grammar.operands(of: site.command).filter { $0.kind == .program }.map(\.word)
    for (separator, next) in separators where separator.kind != .background {
      let sign = separator.kind.rawValue
      let isForProgram = programWords.contains(separator.word)
      let precedesCommand = next.isBare && site.parser.beginsCommand(next.text)
      // A semicolon is also punctuation, as in `echo done; next step`.
      guard separator.word.isKeyword(sign) || isForProgram || precedesCommand else { continue }
      let mayBeSplit = !isForProgram || (precedesCommand && !command.keepsRunning)
      return .badArguments(
        isForProgram
          ? "\(sign) would be passed to the program as an argument"
          : "\(sign) would be an argument of \(command.name), and not the end of the command",
        remedy: mayBeSplit
          ? (Separator(among: words.filter { $0.isKeyword("||") }) ?? separator).remedy
          : "to combine programs, use `-- sh -c 'A \(sign) B'`; to pass `\(sign)` on, quote it",
        at: separator.word)
    }
    return nil
  }

  /// `export NAME=VALUE`
  static func exportOfVariable(_ site: Site) -> ShellError? {
    let words = site.command.words
    guard words.count == 2, words[0].bytes.elementsEqual("export".utf8), !words[0].isFromCommandLine,
      words[1].text.prefixMatch(of: /[A-Z_][A-Z0-9_]*=/) != nil
    else { return nil }
    return .badArguments(
      "`export` exports the keys under a prefix; it does not set environment variables",
      remedy: """
        use `connect ENDPOINTS` to switch clusters, or NAME=VALUE to set a variable, which programs get too; to export \
        the keys with this prefix, add --prefix
        """,
      at: words[0])
  }
}

extension TextRule.Site {
  /// The last word of the line; nil if that is a consumer's.
  fileprivate var lastWord: Word? { consumer == nil ? command.redirections.words.last ?? command.words.last : nil }
}
