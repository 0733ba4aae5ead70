import ShellLanguage

/// A word that is syntax if it stands, without quotes, in the place of a command's name.
package enum Keyword: String, CaseIterable, Sendable {
  case `if`, then, elif, `else`, fi, `for`, `while`, until, `do`, done, `break`, `continue`
  case openingBrace = "{"
  case closingBrace = "}"

  package init?(_ word: Word) {
    // A quick test that spares `put`, `get` and `del` the comparison of strings.
    guard word.bytes.count != 3 || word.bytes[0] == UInt8(ascii: "f") || word.bytes[2] == UInt8(ascii: ";"),
      word.bytes.count <= 9, word.isBare
    else { return nil }
    self.init(rawValue: String(decoding: word.bytes.dropLast(word.endsInSemicolon ? 1 : 0), as: UTF8.self))
  }

  var precedesCommand: Bool { ![.fi, .done, .closingBrace, .for, .break, .continue].contains(self) }

  /// True if the keyword ends the commands before it.
  var endsCommands: Bool { [.then, .elif, .else, .fi, .do, .done, .closingBrace].contains(self) }
}
