import Platform
import ShellFlags
import ShellLanguage

/// Replaces the variables in the words of a line, and in the lines that a command such as `txn` reads.
struct VariableExpander {
  let variables: Variables
  /// True at the prompt, where a pasted document that names no known variable is stored as written.
  let keepsDocuments: Bool

  /// The members of JSON Schema and OpenAPI documents that look like variables.
  private static let schemaKeywords: Set = ["id", "ref", "schema"]

  /// - Parameters:
  ///   - isSecret: tells whether the word may be a password, of which an error must show no part.
  ///   - statement: the line that has the word, for the remedy; nil if the word is a command's input.
  func expand(_ word: inout Word, isSecret: () -> Bool, in statement: Statement?) throws(ShellError) {
    let isTemplate = word.template != nil
    let isDocument = word.template == .json || word.origin == .hereDocument
    word.enableTemplateVariables()
    let references = word.references
    if keepsDocuments, isDocument, references.allSatisfy({ variables.values[$0.name] == nil && getenv($0.name) == nil })
    {
      word.variableParts = []
      return
    }
    if isTemplate, let mistake = word.expansionInDocument { throw mistake }
    for (name, place) in references {
      if Self.schemaKeywords.contains(name), word.isMemberName(at: place) { throw keywordError(name, in: word) }
      if variables.values[name] == nil { throw unsetError(name, in: word, isSecret: isSecret(), statement) }
    }
    try variables.replace(in: &word, references, keepingJSON: true)
  }

  private func keywordError(_ name: String, in word: Word) -> ShellError {
    .badArguments(
      "$\(name) may be the name of a member or a variable",
      remedy: "write \\$\(name) for a member with that name, or ${\(name)} for the variable's value", at: word)
  }

  private func unsetError(_ name: String, in word: Word, isSecret: Bool, _ statement: Statement?) -> ShellError {
    guard !isSecret || getenv(name) != nil else {
      return .badArguments(
        "this argument has a $NAME that is not a variable",
        remedy: "to set the variable, use `-v NAME=VALUE` or `let`; \(word.adviceToKeepDollars)", at: word)
    }
    var advice = word.adviceToKeepDollars
    let hasVariables = word.references.contains { variables.values[$0.name] != nil }
    if !isSecret, !hasVariables, let line = statement?.text(quoting: word) {
      advice = "to keep the text as typed, write `\(line)`"
    }
    return .badArguments(
      "there is no variable \(name)", remedy: "\(variables.advice(forUnknown: name)); \(advice)", at: word)
  }
}

extension Statement {
  /// The statement with a word in quotes; nil if that is too long for a message.
  fileprivate func text(quoting word: Word) -> String? {
    guard words.allSatisfy({ $0.origin != .hereDocument && $0.bytes.count < 80 }),
      let index = commandWords.firstIndex(where: { $0.hasPosition(of: word) && $0.bytes == word.bytes })
    else { return nil }
    var quoted = self
    quoted.words[index] = Word(word.bytes, origin: .quoted)
    return quoted.text.count <= 100 ? quoted.text : nil
  }
}

extension Word {
  /// How to store the word's `$` as text.
  var adviceToKeepDollars: String {
    "to keep the text as typed, write \\$ or use \(origin == .hereDocument ? "<<'EOF'" : "single quotes")"
  }

  /// True if the `$NAME` at `place` is the whole name of a member in JSON or YAML. `${NAME}` never is.
  fileprivate func isMemberName(at place: Range<Int>) -> Bool {
    guard bytes[place.lowerBound + 1] != UInt8(ascii: "{") else { return false }
    let before = bytes[..<place.lowerBound]
    let after = bytes[place.upperBound...]
    if let quote = before.last, "\"'".utf8.contains(quote), after.first == quote {
      return after.dropFirst().first { !RequestLine.isBlank($0) } == UInt8(ascii: ":")
    }
    let lineStart = before.reversed().first { !" \t-".utf8.contains($0) } ?? UInt8(ascii: "\n")
    let isFirstInYAMLLine = origin == .hereDocument && lineStart == UInt8(ascii: "\n")
    return isFirstInYAMLLine && (after.starts(with: ": ".utf8) || after.starts(with: ":\n".utf8))
  }
}

extension CommandTable {
  /// True if the word at `index` may be a secret. Its `$NAME` counts as text, which it may be.
  func isSecret(wordAt index: Int, in words: [Word]) -> Bool {
    SecretFinder(table: self).secrets(in: words.map { Word($0.bytes) }).contains { $0.index == index }
  }
}

extension Session {
  /// Expands the variables in a word that a command has read as input.
  ///
  /// - Parameter command: the words before it, such as `put KEY`, which tell whether the word is a secret.
  package func expandingVariables(in word: Word, after command: [Word]) throws(ShellError) -> Word {
    guard word.mayHaveVariables else { return word }
    var expanded = word
    let expander = VariableExpander(variables: variables, keepsDocuments: isTypedAtPrompt && !settings.isStrict)
    try expander.expand(&expanded, isSecret: { table.isSecret(wordAt: command.count, in: command + [word]) }, in: nil)
    return expanded
  }
}
