import ShellLanguage

/// A guard against text that a Unix shell would act on, but that etch would store, or would run only in part.
///
/// A rule reads the tree, and knows no variable's value. Its error points to the text by position, and quotes only
/// operators, keys and names of commands, because any other word may be a password.
struct TextRule: Sendable {
  /// A command, and what surrounds it.
  struct Site {
    let command: SimpleCommand
    /// What reads the command's output.
    let consumer: Consumer?
    let isBackground: Bool
    let position: Statement.Position
    /// True inside `$(…)`.
    let isSubstituted: Bool
    let parser: Parser

    /// True if every word must mean what it means in Bash.
    var isStrict: Bool { isSubstituted || position == .condition }
  }

  enum Check {
    /// Examines the word at a position among a command's words, which include the file after `<`.
    case word(@Sendable (_ index: Int, _ words: [Word], Site) -> ShellError?)
    case command(@Sendable (Site) -> ShellError?)
  }

  let name: String
  let effect: Problem.Effect
  let check: Check

  /// The first problem in this order is the one to report.
  static let all = [
    TextRule("space-after-backslash", .preventsReading, spaceAfterBackslash),
    TextRule("stray-operator", .outranksArguments, strayOperator),
    TextRule("embedded-operator", .outranksArguments, embeddedOperator),
    TextRule("malformed-assignment", .outranksArguments, malformedAssignment),
    TextRule("malformed-test", .outranksArguments, malformedTest),
    TextRule("shell-option", .outranksArguments, shellOption),
    TextRule("attached-operator", inWords: attachedOperator),
    TextRule("backticks", inWords: backticks),
    TextRule("special-parameter", inWords: specialParameter),
    TextRule("expansion-in-json", inWords: expansionInJSON),
    TextRule("foreign-syntax", inWords: foreignSyntax),
    TextRule("variable-modifier", inWords: variableModifier),
    TextRule("variable-as-command", inWords: variableAsCommand),
    TextRule("variable-as-flag", inWords: variableAsFlag),
    TextRule("final-semicolon", .followsArguments, finalSemicolon),
    TextRule("export-of-variable", .followsArguments, exportOfVariable),
    TextRule("spaced-negation", .invalidatesCommand, spacedNegation),
    TextRule("list-before-consumer", .invalidatesCommand, listBeforeConsumer),
    TextRule("text-after-put", .invalidatesCommand, textAfterPut),
    TextRule("background-redirection", .invalidatesCommand, backgroundRedirection),
    TextRule("malformed-redirection", .invalidatesCommand, malformedRedirection),
    TextRule("trailing-operator", .invalidatesCommand, trailingOperator),
    TextRule("separator-as-argument", .invalidatesCommand, separatorAsArgument),
    TextRule("misplaced-command", .forbidsPrograms, misplacedCommand),
  ]

  private init(_ name: String, _ effect: Problem.Effect, _ check: @escaping @Sendable (Site) -> ShellError?) {
    self.name = name
    self.effect = effect
    self.check = .command(check)
  }

  private init(_ name: String, inWords check: @escaping @Sendable (Int, [Word], Site) -> ShellError?) {
    self.name = name
    effect = .outranksArguments
    self.check = .word(check)
  }

  static func problems(at site: Site) -> [Problem] {
    // Most commands have nothing but a name and ordinary arguments.
    let hasOnlyArguments =
      site.command.redirections.isEmpty && site.consumer == nil && !site.isBackground
      && !site.isSubstituted && site.position == .line
    if hasOnlyArguments, let command = site.command.command, command.syntax != .literal,
      site.command.words.allSatisfy(\.isOrdinary), !site.command.setsShellOption
    {
      return []
    }
    let inCommand = all.compactMap { rule -> Problem? in
      guard case .command(let check) = rule.check, let error = check(site) else { return nil }
      return Problem(rule: rule.name, effect: rule.effect, error: error)
    }
    return inCommand + problems(inWordsAt: site)
  }

  /// The problem of the first word that has one.
  static func problems(inWordsAt site: Site) -> [Problem] {
    let command = site.command
    let words = command.ownWords
    let checksAll = site.isSubstituted || site.position != .line || command.command?.syntax == .variable
    for index in words.indices where checksAll || words[index].mayHaveVariables || words[index].mayBeShellSyntax {
      for rule in all {
        guard case .word(let check) = rule.check, let error = check(index, words, site) else { continue }
        return [Problem(rule: rule.name, effect: rule.effect, error: error)]
      }
    }
    return []
  }
}

/// What a ``TextRule`` has found.
package struct Problem: Sendable {
  /// How a problem relates to the errors in a command's flags and arguments.
  package enum Effect: Sendable {
    /// The words are not read at all.
    case preventsReading
    /// It is reported instead of such an error. The word still counts as text, so that the command's input is known.
    case outranksArguments
    /// The same, but it is reported only if there is no such error.
    case followsArguments
    /// It is reported only if there is no such error, and the line has no meaning then either.
    case invalidatesCommand
    /// It applies only when the line runs, and not to a script's line that was written for Bash.
    case forbidsPrograms
  }

  package let rule: String
  package let effect: Effect
  package let error: ShellError

  /// True if a Unix shell would take the next line for the rest of this one.
  package var continuesOnNextLine: Bool { rule == "trailing-operator" || rule == "space-after-backslash" }

  /// True if the word is a separator or a final backslash, for which the line is refused.
  package func isAboutSeparator(_ word: Word) -> Bool {
    (continuesOnNextLine || rule == "separator-as-argument") && error.line == word.line && error.column == word.column
  }
}
