import Scripting
import ShellCore
import ShellLanguage
import ShellSyntax
import Vocabulary

/// Recognises other tools' commands, such as `ll`, in a line that is still being typed.
extension Translator {
  /// The first words of the commands that can be translated, sorted.
  static let firstWords = Set(CommandSpelling.all.flatMap(\.firstWords))
    .union(CommandSpelling.ignoredPrefixes).union(["etch", "etcdctl", "etcdutl"])
    .filter { $0.first?.isLetter == true }.sorted()

  /// True if the words translate to a valid command, or would with one more argument.
  func accepts(unfinished words: [Word]) -> Bool {
    // "1" stands in for the missing argument, because it is valid as a number, key, name or ID.
    [words, words + [Word("1")]].contains { words in
      let translation = translate(command: Statement(words: words))
      return translation.isChanged && translation.isValid
    }
  }

  /// Translates the complete words before the cursor, so that the next word can be completed: `ll` becomes `ls -l`,
  /// and `sudo etcdctl get` becomes `get`. Other words are returned unchanged.
  func wordsForCompletion(_ typed: [Word]) -> [Word] {
    let words = PastedCommand(Statement(words: typed), table, settings)?.statement.words ?? typed
    guard case .unknown = parser.role(of: [], after: words[...]) else { return words }
    if Statement(words: words).redirections.output?.endsInProgram == true { return words }
    // Translate the line with a placeholder at the cursor, and keep the words that end up before the placeholder.
    let placeholder = Word("next", line: 0)
    let statement = Statement(words: words + [placeholder])
    for candidate in candidates(for: Translation(typed: statement, kind: .own, line: parse(statement)))
    where candidate.meaning == .command {
      let translated = candidate.statement.words
      if let index = translated.firstIndex(of: placeholder) { return Array(translated[..<index]) }
    }
    return words
  }
}
