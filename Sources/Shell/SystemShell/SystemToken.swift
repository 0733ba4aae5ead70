import ShellLanguage

/// A word or an operator in a line for the system shell.
package struct SystemToken: Sendable {
  package enum Kind: Sendable {
    case word
    /// `|`, `||`, `&&`, `;`, `;;`, `&`, a newline or a parenthesis.
    case separator
    /// Such as `>`, `2>>` or `>&`. The next word is its target.
    case redirection
    /// The ends of `$(…)`, `<(…)` or backticks. The commands within them precede the word that contains them.
    case substitutionStart, substitutionEnd
  }

  package let kind: Kind
  /// The position in the line, in bytes.
  package var range: Range<Int>
  /// Without quotes and escapes. Variables remain as they were typed, and commands within the word are left out.
  package var bytes: [UInt8] = []
  /// False if the word has a quote, an escape or an expansion.
  package var isBare = true
  /// The names after `$` and `${`, with the part of ``bytes`` that a plain `$NAME` or `${NAME}` takes.
  package var variables: [(name: String, range: Range<Int>)] = []
  /// The names among ``variables`` that are outside double quotes, so that the system shell splits their values.
  package var unquotedNames: [String] = []
  /// True if the word has any other expansion, whose result only the system shell knows.
  package var isComputed = false

  package var text: String { String(decoding: bytes, as: UTF8.self) }

  /// The text of a word that may be a keyword or an etch command; nil for any other token.
  package var bareWord: String? { kind == .word && isBare ? text : nil }

  /// The word without its directory.
  package var programName: String {
    String(decoding: bytes.split(separator: UInt8(ascii: "/")).last ?? [], as: UTF8.self)
  }

  /// The variable that the word sets if it has the form `NAME=VALUE`.
  package var assignedName: String? {
    guard let sign = bytes.firstIndex(of: UInt8(ascii: "=")), Word.isVariableName(bytes[..<sign]) else { return nil }
    return String(decoding: bytes[..<sign], as: UTF8.self)
  }
}
