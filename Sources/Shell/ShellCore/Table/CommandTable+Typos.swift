import ShellFlags
import ShellLanguage

extension CommandTable {
  /// Refuses words that a word processor or a web page has changed, and those that would lose quotes or backslashes.
  ///
  /// At the prompt and in scripts, the user can quote such a word to keep it. Command-line arguments arrive without
  /// their quotes, so they are refused only if they are a known flag with a typographic dash. When running as etcdctl,
  /// that lenient rule applies to all words.
  func checkTyping(of words: ArraySlice<Word>, flags: @autoclosure () -> [Flag]) throws(ShellError) {
    var areFlagsOver = false
    for word in words {
      areFlagsOver = areFlagsOver || word.bytes == [UInt8(ascii: "-"), UInt8(ascii: "-")]
      if program == .etch, !word.isFromCommandLine {
        // After `--`, check only the words that would lose quotes or backslashes.
        let losesQuotesOrBackslashes = word.sourceIfLossy != nil
        if !areFlagsOver || losesQuotesOrBackslashes { try word.checkTyping() }
      } else if !areFlagsOver, let meant = word.plainFlag, Self.isFlag(meant, among: flags() + GlobalFlags.all) {
        throw Self.typographicDash(word, meant)
      }
    }
  }

  static func typographicDash(_ word: Word, _ meant: String) -> ShellError {
    ShellError(
      "\(word.shown) begins with a typographic dash instead of a hyphen (-)",
      remedy: "did you mean \(meant)? To keep the argument as typed, put -- before it", at: word)
  }

  private static func isFlag(_ text: String, among flags: [Flag]) -> Bool {
    let name = text.drop { $0 == "-" }.prefix { $0 != "=" }
    return flags.contains { $0.name == name || $0.shorthand.map(String.init) == String(name) }
  }
}
