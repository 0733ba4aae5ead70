import ShellLanguage

extension Session {
  /// False while `$` is an ordinary character.
  var replacesVariables: Bool { variables.areInUse || settings.isStrict || isAttended }

  /// Replaces the variables in some words of a statement. An alias keeps them, and gets their values whenever it is used.
  func replaceVariables(in words: inout [Word], _ range: Range<Int>) throws(ShellError) {
    guard words[range].contains(where: { $0.mayHaveVariables }),
      table[table.fullFirst(words[0].text)]?.syntax != .definition
    else { return }
    let (variables, isStrict, replaces) = (variables, settings.isStrict, replacesVariables)
    for index in range where !isSystemLine(at: index, in: words) {
      if isStrict, words[index].origin != .hereDocument || !leavesDocuments(words) {
        words[index].openTemplate()
      } else if words[index].template == .jsonWithGaps {
        throw .badArguments("only strict mode replaces variables in JSON", remedy: ":set strict on", at: words[index])
      }
      if replaces { try variables.replace(in: &words[index], keepingJSON: isStrict) }
    }
  }

  /// Replaces the variables in a word that a command has read from the script's next lines, or warns of them.
  package func filled(_ word: Word) throws(ShellError) -> Word {
    var word = word
    if settings.isStrict {
      word.openTemplate()
      try variables.replace(in: &word, keepingJSON: true)
    } else if let habit = keptVariable(in: word, isSecret: true) {
      try object(to: habit)
    }
    return word
  }

  /// The system's shell finds the variables in its environment. In its line, a value would be code.
  private func isSystemLine(at index: Int, in words: [Word]) -> Bool {
    guard index > 0, index == words.count - 1, table[words[index - 1].text]?.passesLineOn == true else { return false }
    var plain = words
    plain[index] = Word([])
    return (try? layers(of: try table.parse(plain)))?.last?.command.passesLineOn == true
  }

  /// True if a here-document may consist of requests. Those are split into words first, so that no value adds one.
  private func leavesDocuments(_ words: [Word]) -> Bool {
    guard let parsed = try? table.parse(words) else {
      return words.contains { table[$0.text]?.syntax == .requests }
    }
    return parsed.wraps || parsed.command.syntax == .requests
  }
}

extension Command {
  /// True if the command's word is a line for the system's shell.
  var passesLineOn: Bool { syntax == .literal && effects.contains(.runsPrograms) }
}
