import Platform
import ShellFlags
import ShellLanguage
import ShellSyntax

/// Replaces the variables in the words of a line, and in the lines that a command such as `txn` reads.
package struct VariableExpander {
  var variables: Variables
  let table: CommandTable
  /// The current directory, which may make a key's name secret.
  let directory: [UInt8]
  /// True at the prompt, where a pasted document that names no known variable is stored as written.
  let keepsDocuments: Bool

  /// The members of JSON Schema and OpenAPI documents that look like variables.
  private static let schemaKeywords: Set = ["id", "ref", "schema"]

  package init(_ variables: Variables, _ table: CommandTable, directory: [UInt8] = [], keepsDocuments: Bool = false) {
    self.variables = variables
    self.table = table
    self.directory = directory
    self.keepsDocuments = keepsDocuments
  }

  /// Returns the word at `index` with its variables replaced. The words before it must have been expanded.
  ///
  /// - Parameters:
  ///   - wrappers: the words before the command, such as `let token =`.
  ///   - statement: the line as it was typed; nil if the words are a command's input.
  func expanded(at index: Int, in words: [Word], after wrappers: [Word] = [], of statement: Statement?)
    throws(ShellError) -> Word
  {
    let typed = words[index]
    var word = typed
    word.enableTemplateVariables()
    let references = word.references
    if keepsDocuments, typed.template == .json || typed.origin == .hereDocument {
      let namesVariable = references.contains { variables.values[$0.name] != nil || getenv($0.name) != nil }
      // Without any `$NAME`, a script accepts the document too, so `\$` must mean the same here.
      if !namesVariable { return references.isEmpty ? word : typed }
    }
    if typed.template == .text || typed.template == .string, let mistake = word.expansionInDocument { throw mistake }
    for (name, place) in references {
      if Self.schemaKeywords.contains(name), word.isMemberName(at: place) { throw keywordError(name, in: word) }
      guard variables.values[name] == nil else { continue }
      let isSecret = mayBeSecret(at: wrappers.count + index, in: wrappers + words)
      throw unsetError(name, in: word, isSecret: isSecret, statement)
    }
    try variables.replace(in: &word, references, keepingJSON: typed.template != nil || statement?.isForBash != true)
    return word
  }

  /// True if the word may be a password, of which an error must show no part. Its `$NAME` counts as text, which it may be.
  private func mayBeSecret(at index: Int, in words: [Word]) -> Bool {
    if words[..<index].contains(where: { !$0.valueParts.isEmpty }), variables.hasPlaceholders { return true }
    let finder = SecretFinder(table: table, directory: directory)
    return finder.secrets(in: words.map { Word($0.bytes) }).contains { $0.index == index }
  }

  private func keywordError(_ name: String, in word: Word) -> ShellError {
    .badArguments(
      "$\(name) may be the name of a member or a variable",
      remedy: "write \\$\(name) for a member with that name, or ${\(name)} for the variable's value", at: word)
  }

  private func unsetError(_ name: String, in word: Word, isSecret: Bool, _ statement: Statement?) -> ShellError {
    guard !isSecret || getenv(name) != nil || variables.name(similarTo: name) != nil else {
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
  /// The statement with its last word in quotes. Nil for another word, and for a line that is longer than a command, a
  /// key and a value, because it may have a password elsewhere.
  fileprivate func text(quoting word: Word) -> String? {
    guard words.count <= 3, let last = words.last, last.bytes == word.bytes, last.origin != .hereDocument else {
      return nil
    }
    let quoted = Statement(words: words.dropLast() + [Word(word.bytes, origin: .quoted)]).text
    return quoted.count <= 100 ? quoted : nil
  }
}

extension Word {
  /// How to store the word's `$` as text.
  package var adviceToKeepDollars: String {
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

extension Session {
  /// Expands the variables in a word that a command has read as input.
  ///
  /// - Parameter command: the words before it, such as `put KEY`, which tell whether the word is a secret.
  package func expandingVariables(in word: Word, after command: [Word]) throws(ShellError) -> Word {
    guard word.mayHaveVariables else { return word }
    return try expander.expanded(at: command.count, in: command + [word], of: nil)
  }

  var expander: VariableExpander {
    VariableExpander(
      variables, table, directory: viewpoint.directory,
      keepsDocuments: isTypedAtPrompt && !settings.isStrict)
  }
}
