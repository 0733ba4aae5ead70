import ShellLanguage

/// The syntax tree of a `$(…)`, `${NAME:-…}` or `$((…))`.
package indirect enum Expansion: Sendable {
  /// `$(COMMAND)`, by its position among the command's ``SimpleCommand/substitutions``.
  case command(Int)
  /// `${NAME:-WORD}`, `${NAME#PATTERN}` and so on. The expansions are those of the word.
  case parameter(String, Modifier, Word, [Expansion])
  /// The steps of `$((…))`, with each operator after its operands.
  case arithmetic([ArithmeticStep])

  /// Longer signs come first.
  package enum Modifier: String, CaseIterable, Sendable {
    case defaultIfEmpty = ":-"
    case defaultIfUnset = "-"
    case required = ":?"
    case longestPrefix = "##"
    case shortestPrefix = "#"
    case longestSuffix = "%%"
    case shortestSuffix = "%"
  }
}

/// The command in a `$(…)`.
package struct Substitution: Sendable {
  package let statement: Statement
  package let call: Call
}

package enum ArithmeticStep: Sendable {
  case number(Int64)
  case variable(String)
  case expansion(Expansion)
  case negate, add, subtract, multiply, divide, remainder
}
