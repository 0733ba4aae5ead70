import ShellLanguage

extension CommandTable {
  /// After this many words, `!` is always text. Otherwise a long line of words like `!a` would take quadratic time.
  private static let wrapperWordLimit = 256

  /// The rule that makes `!` start a system shell line wherever a command can begin.
  package func systemLineRule(_ settings: Settings = Settings()) -> SystemLineRule {
    SystemLineRule { [self] words in beginsSystemLine(after: words, settings, nil) }
  }

  fileprivate func beginsSystemLine(after words: [Word], _ settings: Settings, _ variables: Variables?) -> Bool {
    guard words.count <= Self.wrapperWordLimit,
      case .command = role(of: [UInt8(ascii: "!")], after: words[...], settings, variables, entersDefinitions: false)
    else { return false }
    return true
  }
}

extension Session {
  /// The rule for where `!` starts a system shell line. It uses the session's aliases and variables as they change.
  package var systemLineRule: SystemLineRule {
    // Weak, because the session may own the reader that keeps this rule.
    SystemLineRule { [weak self] words in
      guard let self else { return false }
      // Fast path: `!` is text after a command that wraps no other, as in `put KEY !VALUE`.
      if !hasAliases, table.singleWordCommands[words[0].bytes]?.syntax.takesCommand == false { return false }
      return table.beginsSystemLine(after: words, settings, variables)
    }
  }
}
