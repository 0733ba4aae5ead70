import ShellLanguage

/// Recognises familiar spellings in a line that is still being typed.
extension FamiliarSpellings {
  /// The names that a familiar command can begin with, sorted.
  static let firstWords = Set(CommandSpelling.all.flatMap(\.firstWords))
    .union(CommandSpelling.ignoredPrefixes).union(["etch", "etcdctl", "etcdutl"])
    .filter { $0.first?.isLetter == true }.sorted()

  /// True if the words translate to a valid command, or would with one more argument.
  func accepts(unfinished words: [Word]) -> Bool {
    // A number is also a valid key, name or ID.
    [words, words + [Word("1")]].contains { translation(of: Statement(words: $0)) != nil }
  }
}
