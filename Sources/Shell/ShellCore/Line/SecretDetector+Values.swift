import ShellLanguage
import ShellOutput

// Finds the values that `--echo`, the history and `undo` must not show, as in `put /db/password x`.
extension SecretDetector {
  /// The positions of the typed words that are secret values.
  ///
  /// - Parameter includesDoubtful: true to include what merely looks like a secret.
  func secretValues(in line: Line, directory: [UInt8], includesDoubtful: Bool = false) -> [Int] {
    let words = line.statement.words
    let viewpoint = Viewpoint(directory: directory)
    func isSecret(_ value: Word, of key: Word) -> Bool {
      if value.isVariable { return false }
      return Secrets.isSecret(value.data, named: viewpoint.key(key.bytes))
    }
    if let parsed = try? line.command.get().layers.last, parsed.command.syntax == .usual,
      parsed.command.parameters.first?.isKey == true, !parsed.command.effects.contains(.runsPrograms),
      let key = parsed.words.first
    {
      let flags = parsed.command.flags.filter { $0.needsValue && $0.name.hasSuffix("value") }
      var values =
        parsed.words.indices.filter { parsed.command.parameter(at: $0).kind == .value }.map { parsed.words[$0] }
        + flags.compactMap(parsed.flags.word)
      // `put /db/password=x` is a mistake that has the value in the key.
      if values.isEmpty, parsed.command.parameters.last?.kind == .value, Secrets.assignsSecretField(key.bytes) {
        values = [key]
      }
      return words.indices.filter { index in
        let word = words[index]
        guard values.contains(where: { $0.line == word.line && $0.column == word.column }) else { return false }
        return isSecret(word, of: key)
          || (includesDoubtful && !word.isVariable && Secrets.mayBeSecret(word.data, named: []))
      }
    }
    // In a transaction or a mistyped line, any word after a secret's name may be its value.
    let command = words.first.flatMap { table[$0.text.lowercased()] }
    if command?.mayTakeValue == false { return [] }
    var key = Word("")
    var isAfterDashes = false
    return words.indices.prefix { words[$0].sign == nil || command?.syntax != .usual }.filter { index in
      let word = words[index]
      defer { isAfterDashes = isAfterDashes || word.text == "--" }
      let isFlag = word.looksLikeFlag && (word.bytes.count == 2 || word.text.hasPrefix("--"))
      if ["=", "!=", "==", "<", ">"].contains(word.text) || (isFlag && !isAfterDashes) { return false }
      let isSubcommand = index > 0 && table["\(words[index - 1].text) \(word.text)"] != nil
      if isSubcommand || (key.bytes.isEmpty && table.beginsCommand(word.text))
        || ["and", "then", "else"].contains(word.text)
      {
        key = Word("")
        return false
      }
      if key.bytes.isEmpty ? Secrets.isSecret(word.data, named: []) : isSecret(word, of: key) { return true }
      if includesDoubtful, !key.bytes.isEmpty, command?.parameters.last?.kind == .value,
        Secrets.mayBeSecret(word.data, named: [])
      {
        return !word.isVariable
      }
      key = word
      return false
    }
  }

  /// True if a text has such a value, or assigns to a secret field.
  package func holdsSecretValue(
    _ text: String, settings: Settings = Settings(), variables: Variables = Variables(), in directory: [UInt8] = []
  ) -> Bool {
    let statements =
      (try? Tokenizer.statements(in: text, rule: table.systemLineRule(settings)))
      ?? text.split(separator: "\n").map { line in
        Statement(words: Self.pieces(String(line)).enumerated().map { Word($1, column: $0 + 1) })
      }
    return statements.contains { statement in
      !statement.words.isEmpty
        && !secretValues(in: Line(statement, table, settings, variables), directory: directory, includesDoubtful: true)
          .isEmpty
    }
  }
}

extension Command {
  fileprivate var mayTakeValue: Bool {
    syntax != .usual || parameters.contains { [.value, .text, .command].contains($0.kind) }
  }
}

extension Word {
  /// True if a variable makes up the whole word.
  var isVariable: Bool { origin == .variable || references.first?.place == bytes.indices }
}
