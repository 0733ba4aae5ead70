import ShellLanguage
import ShellOutput

// A value is a secret if its key says so: `put /db/password x`.
extension SecretDetector {
  /// True if the word is a literal value, and it or the key before it says that it is secret.
  ///
  /// - Parameter directory: the one that keys are relative to.
  func isSecretValue(at index: Int, of words: [Word], in directory: String = "") -> Bool {
    let word = words[index]
    guard index > 1, !word.isVariable, !word.looksLikeFlag, word.sign == nil, word.text != "=",
      !words[index - 1].looksLikeFlag, table.family(words[index - 2].text).isEmpty
    else { return false }
    let key = words[index - 1].text
    if table["\(key) \(word.text)"] != nil { return false }
    return Secrets.isSecret(word.data, named: (key.hasPrefix("/") ? key : directory + key).utf8)
  }

  /// True if a line has such a value, also after flags or in a comparison, or a value with a secret field.
  package func holdsSecretValue(_ text: String, settings: Settings = Settings(), in directory: [UInt8] = []) -> Bool {
    let lines =
      (try? Tokenizer.statements(in: text, rule: table.systemLineRule(settings)).map { settings.expanded($0.words) })
      ?? text.split(separator: "\n").map { Self.pieces(String($0)).map { Word($0) } }
    return lines.contains { line in
      let command = line.first.flatMap { table[$0.text.lowercased()] }
      if command?.mayTakeValue == false { return false }
      // A comparison of `txn` stands on a line without a command.
      var words = (line.first?.text.contains("(") == true ? [Word("txn")] : []) + line
      words = Array(words.prefix { $0.sign == nil || command?.syntax != .usual })
      if Secrets.assignsSecretField(words.flatMap { $0.bytes + " ".utf8 }) { return true }
      if command?.parameters.last?.kind == .value,
        words.dropFirst(2).contains(where: {
          !$0.isVariable && !$0.looksLikeFlag && Secrets.mayBeSecret($0.data, named: [])
        })
      {
        return true
      }
      let dashes = words.firstIndex { $0.text == "--" } ?? words.endIndex
      words =
        words[..<dashes].filter { !$0.looksLikeFlag && !["=", "!=", "=="].contains($0.text) }
        + words[dashes...].dropFirst().map { $0.looksLikeFlag ? Word("value") : $0 }
      return words.indices.contains { isSecretValue(at: $0, of: words, in: String(decoding: directory, as: UTF8.self)) }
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
