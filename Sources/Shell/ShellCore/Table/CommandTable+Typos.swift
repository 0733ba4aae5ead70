import ShellFlags
import ShellLanguage

extension CommandTable {
  /// Refuses words that a word processor or a web page has changed, and those that would lose quotes or backslashes.
  ///
  /// The shell's own lines have quotes to keep such a word. Arguments of the program have lost theirs, so only a word
  /// that is one of the flags but for its dash is refused. Under etcdctl's name, a transaction's lines count as
  /// arguments.
  func checkTyping(of words: ArraySlice<Word>, flags: @autoclosure () -> [Flag]) throws(ShellError) {
    var areFlagsOver = false
    for word in words {
      areFlagsOver = areFlagsOver || word.bytes == [UInt8(ascii: "-"), UInt8(ascii: "-")]
      if program == .etch, !word.isArgument {
        if !areFlagsOver || word.verbatim != nil { try word.checkTyping() }
      } else if !areFlagsOver, let meant = word.plainFlag, Self.isFlag(meant, among: flags() + GlobalFlags.all) {
        throw Self.typographicDash(word, meant)
      }
    }
  }

  static func typographicDash(_ word: Word, _ meant: String) -> ShellError {
    ShellError(
      "\(word.shown) is not a flag: its dash is not a plain one",
      plainly: "\(word.shown) begins with a typographic dash instead of a hyphen (-)",
      remedy: "did you mean \(meant)? To keep the argument as typed, put -- before it", at: word)
  }

  private static func isFlag(_ text: String, among flags: [Flag]) -> Bool {
    let name = text.drop { $0 == "-" }.prefix { $0 != "=" }
    return flags.contains { $0.name == name || $0.shorthand.map(String.init) == String(name) }
  }
}

extension Word {
  /// True if the last character is a semicolon outside quotes.
  package var endsInSemicolon: Bool { endsBare && bytes.last == UInt8(ascii: ";") }

  /// True if the word is this keyword. A quoted word never is.
  package func isKeyword(_ name: String) -> Bool { origin == .bare && text == name }
}
