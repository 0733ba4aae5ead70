import Platform
import ShellFlags
import ShellLanguage
import ShellSyntax

/// Replaces the variables and expansions in the words of a line, and in the lines that a command such as `txn` reads.
package struct VariableExpander {
  var variables: Variables
  let table: CommandTable
  /// The current directory, which may make a key's name secret.
  let directory: [UInt8]
  /// True at the prompt, where a pasted document that names no known variable is stored as written.
  let keepsDocuments: Bool
  /// True if a variable has a made-up value, so that only the real run can tell whether an expansion fails.
  var isSample = false

  /// The members of JSON Schema and OpenAPI documents that look like variables.
  private static let schemaKeywords = ["id", "ref", "schema"]

  package init(_ variables: Variables, _ table: CommandTable, directory: [UInt8] = [], keepsDocuments: Bool = false) {
    self.variables = variables
    self.table = table
    self.directory = directory
    self.keepsDocuments = keepsDocuments
  }

  /// Where a word stands.
  struct Site {
    /// The word's position in its command, after the words of any wrappers such as `let token =`.
    var index: Int
    /// The line as it was typed; nil if the word is a part of a command's input.
    var statement: Statement?
    /// False for an argument that may be a generator's data. See `Statement.mayBeGenerated`.
    var isTrusted = true
  }

  /// Returns the word with its variables and expansions replaced.
  ///
  /// - Parameter words: those of the wrappers and the command. The ones before this word must have been expanded.
  func expanded(
    _ typed: Word, with trees: [Expansion] = [], _ results: inout SubstitutionResults, at site: Site,
    among words: () -> [Word]
  ) throws(ShellError) -> Word {
    var word = typed
    word.enableTemplateVariables()
    let references = word.references
    if keepsDocuments, typed.template == .json || typed.origin == .hereDocument {
      let namesVariable = references.contains { variables.values[$0.name] != nil || getenv($0.name) != nil }
      // Without any `$NAME`, a script accepts the document too, so `\$` must mean the same here.
      if !namesVariable { return references.isEmpty ? word : typed }
    }
    if typed.template != nil, let mistake = word.expansionInDocument(isThorough: !keepsDocuments) { throw mistake }
    let isForBash = site.statement?.isForBash == true
    var json: JSONQuoting?
    if typed.template != nil || !isForBash, word.isJSONWithVariables {
      json = typed.template == nil ? .asArgument : .plain
    }
    // A pasted document's `${DB_PASSWORD}` is a placeholder, which must not store the real password.
    let readsEnvironment = site.isTrusted && typed.template == nil && json == nil
    var insertions: [Word.Insertion] = []
    insertions.reserveCapacity(references.count)
    for (name, place) in references {
      if Self.schemaKeywords.contains(name), word.isMemberName(at: place) { throw keywordError(name, in: word) }
      guard let value = variables.value(of: name, readingEnvironment: readsEnvironment) else {
        throw unsetError(name, in: word, isSecret: mayBeSecret(at: site.index, in: words()), site.statement)
      }
      insertions.append(.init(value, of: name, at: place))
    }
    if !trees.isEmpty {
      var evaluator = ExpansionEvaluator(variables, results, isSample: isSample, at: word)
      defer { results = evaluator.results }
      let expanded: [Word.Insertion]
      do {
        expanded = try evaluator.insertions(of: trees, in: word)
      } catch {
        guard let name = evaluator.unsetName else { throw error }
        throw unsetError(name, in: word, isSecret: mayBeSecret(at: site.index, in: words()), nil)
      }
      if isForBash, !evaluator.isSample { try BashAgreement.check(expanded, in: word) }
      insertions = (insertions + expanded).sorted { $0.place.lowerBound < $1.place.lowerBound }
    }
    try word.insert(insertions, asJSON: json)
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
        remedy: "to set the variable, use `NAME=VALUE` or `-v NAME=VALUE`; \(word.adviceToKeepDollars)", at: word)
    }
    var advice = word.adviceToKeepDollars
    let hasVariables = !word.expansions.isEmpty || word.references.contains { variables.values[$0.name] != nil }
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
    var results = SubstitutionResults()
    return try expander.expanded(word, &results, at: .init(index: command.count)) { command + [word] }
  }

  /// Expands the variables in a script's line that has a password, in which `$(` and `${` are likely to be text.
  package func expandingVariables(inPassword line: Word) throws(ShellError) -> Word {
    var word = line
    word.template = .text
    word.enableTemplateVariables()
    if let error = word.expansionInDocument(isThorough: false) { throw error }
    guard word.references.allSatisfy({ variables.values[$0.name] != nil }) else {
      throw .badArguments("there is no such variable", at: word)
    }
    try variables.replace(in: &word)
    return word
  }

  var expander: VariableExpander {
    VariableExpander(
      variables, table, directory: viewpoint.directory,
      keepsDocuments: isTypedAtPrompt && !settings.isStrict)
  }
}
