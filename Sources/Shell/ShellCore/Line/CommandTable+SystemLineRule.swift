import ShellLanguage

extension CommandTable {
  /// After this many words, `!` is always text. Otherwise a long line of words like `!a` would take quadratic time.
  private static let wrapperWordLimit = 256

  /// The rule that makes `!` start a system shell line wherever a command can begin.
  package func systemLineRule(_ settings: Settings = Settings()) -> SystemLineRule {
    SystemLineRule { [self] words in meaningOfExclamationMark(after: words, settings, nil) }
  }

  fileprivate func meaningOfExclamationMark(after words: [Word], _ settings: Settings, _ variables: Variables?)
    -> SystemLineRule.Meaning
  {
    guard words.count <= Self.wrapperWordLimit,
      case .command = role(of: [UInt8(ascii: "!")], after: words[...], settings, variables, entersDefinitions: false)
    else { return .text }
    return allowsSpaceAfterExclamationMark(after: words) ? .systemLine : .systemLineIfAttached
  }

  /// True if `!` followed by a space takes the rest of the line, as in `let x = ! ls -l` and `assert --fails ! ls -l`.
  /// Elsewhere it takes one argument, as in `time ! 'ls -l' > FILE`. Existing scripts rely on both forms.
  private func allowsSpaceAfterExclamationMark(after words: [Word]) -> Bool {
    guard let first = words.first, let last = words.last, let wrapper = self[canonicalFirstWord(first.text)] else {
      return false
    }
    if wrapper.syntax == .assignment { return words.dropFirst().count == LineReader.assignmentWordCount }
    return wrapper.flags.contains { $0.role == .command && last.isKeyword("--\($0.name)") }
  }
}

extension Session {
  /// The rule for where `!` starts a system shell line. It uses the session's aliases and variables as they change.
  package var systemLineRule: SystemLineRule {
    // Weak, because the session may own the reader that keeps this rule.
    SystemLineRule { [weak self] words in
      guard let self else { return .text }
      // Fast path: `!` is text after a command that wraps no other, as in `put KEY !VALUE`.
      if !hasAliases, table.singleWordCommands[words[0].bytes]?.syntax.takesCommand == false { return .text }
      return table.meaningOfExclamationMark(after: words, settings, variables)
    }
  }
}
