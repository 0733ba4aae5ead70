import ShellLanguage

/// A word that would end a command in a Unix shell: `&&`, `||`, `&`, or one that ends in `;`.
package struct Separator: Sendable {
  package enum Kind: String, Sendable { case and = "&&", or = "||", background = "&", semicolon = ";" }

  package let word: Word
  package let kind: Kind

  package init?(_ word: Word) {
    if word.endsInSemicolon {
      kind = .semicolon
    } else if word.isBare, word.bytes.count <= 2, let kind = Kind(rawValue: word.text) {
      self.kind = kind
    } else {
      return nil
    }
    self.word = word
  }

  /// The first `||` if there is one, because no advice for another separator suits its line. Otherwise the first.
  package init?(among words: some Sequence<Word>) {
    let all = words.compactMap(Separator.init)
    guard let chosen = all.first(where: { $0.kind == .or }) ?? all.first else { return nil }
    self = chosen
  }

  /// How a script can get the separator's effect.
  package var remedy: String {
    let quoting = "if `\(kind.rawValue)` is meant as text, quote it"
    guard kind != .background else { return "write each command on its own line; \(quoting)" }
    return """
      `\(kind.rawValue)` joins only whole commands, and not those after `each`, in \
      an alias or in $(…); \(quoting)
      """
  }
}

package struct PossibleCommand {
  package let range: Range<Int>
  /// True after a pipe or redirection.
  package let followsOperator: Bool
}

extension [Word] {
  /// Splits `1;` and `'1';` into a word and a semicolon, as a shell does.
  package var withSemicolonsApart: [Word] {
    flatMap { word -> [Word] in
      guard word.endsInSemicolon, !word.isKeyword(";") else { return [word] }
      var withoutSemicolon = word
      withoutSemicolon.bytes.removeLast()
      return [withoutSemicolon, Word(";", line: word.line, column: word.column + withoutSemicolon.bytes.count)]
    }
  }

  /// The ranges between the words at which a Unix shell would begin another command or a file's name. A line that etch
  /// refuses for such a word still has the secrets of all these commands.
  ///
  /// - Parameter isText: tells whether the separator at `index` is rather a part of the command that began at `start`.
  package func possibleCommands(isText: (_ index: Int, _ start: Int) -> Bool) -> [PossibleCommand] {
    var commands: [PossibleCommand] = []
    var start = 0
    var followsOperator = false
    for (index, word) in enumerated() {
      let isOperator = word.sign != nil
      let separates = word.endsInSemicolon || word.isKeyword("&&") || word.isKeyword("||")
      guard isOperator || (separates && !isText(index, start)) else { continue }
      commands.append(
        .init(range: start..<(word.endsInSemicolon ? index + 1 : index), followsOperator: followsOperator))
      start = index + 1
      if isOperator { followsOperator = true }
    }
    return commands + [.init(range: start..<count, followsOperator: followsOperator)]
  }

  /// Splits a text with a syntax error at its spaces and quotes. This also uncovers a command line within quotes.
  package init(roughlySplitting text: some StringProtocol) {
    self = text.split { " \t\"'".contains($0) }.map { Word(String($0)) }
  }
}
