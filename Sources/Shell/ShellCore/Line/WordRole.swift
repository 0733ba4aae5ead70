import ShellLanguage

/// The role of the next word in an unfinished line. Completion, highlighting and `!` get it from the ``LineReader``, so
/// that they agree with execution about where a command begins.
package enum WordRole: Sendable {
  /// The first word of a command, at the start of the line or after a wrapper.
  case command
  /// The second word of a command such as `lease grant`.
  case subcommand(family: [Command])
  /// An argument or flag of the innermost command, after the given arguments and flags.
  case argument(of: Command, after: [Word])
  /// The preceding words don't name a command.
  case unknown
}

extension CommandTable {
  /// The role of a word that may be incomplete or empty.
  ///
  /// - Parameter entersDefinitions: whether the command in `alias NAME COMMAND` counts as a command.
  package func role(
    of word: [UInt8], after words: ArraySlice<Word>, _ settings: Settings, _ variables: Variables? = nil,
    entersDefinitions: Bool = true
  ) -> WordRole {
    // Marked as quoted, so that the word is never read as an operator.
    let statement = Statement(words: Array(words) + [Word(word, origin: .quoted)])
    var reader = LineReader(statement, self, settings, variables.map { VariableExpander($0, self) })
    return (try? reader.roleOfLastWord(entersDefinitions: entersDefinitions)) ?? .unknown
  }
}
