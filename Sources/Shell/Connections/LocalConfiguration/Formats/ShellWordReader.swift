import Documents

/// Splits text into commands and words as a POSIX shell does, but never runs anything. Command substitutions and
/// unknown variables stay in the words as they were written.
struct ShellWordReader {
  private var rest: Substring
  private(set) var line = 1

  init(_ text: String) { rest = text[...] }

  /// The words of all commands in the text.
  static func words(in text: String, variables: [String: String]) throws(Document.Flaw) -> [String] {
    var reader = Self(text)
    var words: [String] = []
    while let command = try reader.nextCommand(variables: variables) { words += command }
    return words
  }

  /// Returns no words for an empty line or a comment, and nil at the end of the text.
  mutating func nextCommand(variables: [String: String]) throws(Document.Flaw) -> [String]? {
    if rest.isEmpty { return nil }
    var words: [String] = []
    var word: String?
    while let character = next(), !character.isNewline {
      // systemd also starts comments with a semicolon.
      let startsComment = word == nil && (character == "#" || (character == ";" && words.isEmpty))
      if startsComment {
        rest = rest.drop { !$0.isNewline }
      } else if character == ";" {
        break
      } else if character.isWhitespace {
        if let finished = word.take() { words.append(finished) }
      } else if let text = try text(startingWith: character, variables) {
        if word == nil { word = text } else { word?.append(text) }
      }
    }
    if let word { words.append(word) }
    return words
  }

  private mutating func next() -> Character? {
    if rest.first?.isNewline == true { line += 1 }
    return rest.popFirst()
  }

  /// Reads the next part of a word. Returns nil for a backslash that continues the line.
  private mutating func text(
    startingWith character: Character, _ variables: [String: String]
  ) throws(Document.Flaw) -> String? {
    switch character {
    case "\\": escaped()
    case "$": expansion(variables)
    case "'", "\"": try quoted(by: character, variables)
    default: String(character)
    }
  }

  private mutating func escaped() -> String? {
    guard let character = next(), !character.isNewline else { return nil }
    return String(character)
  }

  private mutating func quoted(by quote: Character, _ variables: [String: String]) throws(Document.Flaw) -> String {
    let start = Document.Place(line: line, column: 1)
    var text = ""
    while let character = next() {
      switch character {
      case quote: return text
      case "\\" where quote == "\"": text += escaped() ?? ""
      case "$" where quote == "\"": text += expansion(variables)
      default: text.append(character)
      }
    }
    throw Document.Flaw("a quote is never closed", at: start)
  }

  /// Expands the `{NAME}` or `NAME` after a dollar sign. For an unknown variable, returns just the dollar sign.
  private mutating func expansion(_ variables: [String: String]) -> String {
    guard let match = rest.prefixMatch(of: /\{(?<braced>\w+)\}|(?<bare>\w+)/), let name = match.braced ?? match.bare,
      let value = variables[String(name)]
    else { return "$" }
    rest = rest[match.range.upperBound...]
    return value
  }
}
