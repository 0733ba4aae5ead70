import ShellLanguage

/// The role of the next word in an unfinished line.
package enum WordRole: Sendable {
  /// The first word of a command, at the start of the line or after a wrapper.
  case command
  /// The second word of a command such as `lease grant`.
  case subcommand(of: String)
  /// An argument or flag of the innermost command, after the given arguments and flags.
  case argument(of: any CommandSyntax, after: [Word])
  /// The file of a redirection.
  case file
  /// The preceding words don't name a command, or the word is for the system shell.
  case unknown
}

extension Parser {
  /// After this many words, `!` is always text. Otherwise a long line of words like `!a` would take quadratic time.
  private static let wrapperWordLimit = 256

  /// The role of a word that may be incomplete or empty.
  ///
  /// - Parameter entersDefinitions: whether the command in `alias NAME COMMAND` counts as a command.
  package func role(of typed: [UInt8], after words: ArraySlice<Word>, entersDefinitions: Bool = true) -> WordRole {
    // Like a variable's value, the word is then never a name, a flag or an operator.
    let word = Word(typed, origin: .variable)
    var last = parse(words + [word], Context(isThorough: false)).innermost.first
    if entersDefinitions, last.command?.syntax == .definition, last.arguments.count > 1 {
      last = parse(Array(last.arguments.dropFirst()), Context(isThorough: false)).innermost.first
    }
    if !last.redirections.isEmpty {
      let previous = last.redirections.words.dropLast().last
      return last.command != nil && ![nil, .pipe].contains(previous?.sign) ? .file : .unknown
    }
    if last.words.count == 1 { return .command }
    if last.words.count == 2, grammar.hasSubcommands(last.words[0].text) { return .subcommand(of: last.words[0].text) }
    guard let command = last.command else { return .unknown }
    return .argument(of: command, after: last.earlyFlags + last.arguments.dropLast())
  }

  /// The rule that makes `!` start a system shell line wherever a command can begin.
  package var systemLineRule: SystemLineRule {
    SystemLineRule { words in
      guard words.count <= Self.wrapperWordLimit,
        case .command = role(of: [UInt8(ascii: "!")], after: words[...], entersDefinitions: false)
      else { return false }
      return true
    }
  }
}
