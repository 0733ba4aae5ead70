import ShellLanguage
import ShellSyntax

/// Splits a transaction that is typed on one line into its parts.
///
///     txn if mod(/a) = 3 and value(/b) != x then put /a 1 ; del /b else get /a
///            ----------     --------------       --------   ------      ------
///            comparisons                         success                failure
///
/// `if`, `and`, `then`, `else` and `;` are keywords only without quotes.
package struct OneLineTransaction {
  private(set) var comparisons: [ArraySlice<Word>] = []
  private(set) var success: [ArraySlice<Word>] = []
  private(set) var failure: [ArraySlice<Word>] = []
  /// The word `fail` at the end, which makes a comparison that doesn't hold an error.
  private(set) var fail: Word?

  package static let requests = ["put", "get", "del"]
  package static let keywords = ["if", "and", "then", "else", ";"]

  init(_ words: [Word]) throws(ShellError) {
    guard let first = words.first, first.isKeyword("if") || Self.requests.contains(where: first.isKeyword) else {
      throw .badArguments(
        "txn command does not accept argument",
        remedy: "write a one-line transaction in the form `txn if mod(/a) = 3 then put /a 1 ; del /b`",
        at: words.first)
    }
    var rest = words.withSemicolonsApart[...]
    if first.isKeyword("if") {
      guard let then = rest.firstIndex(where: { $0.isKeyword("then") }) else {
        throw .badArguments(
          "`txn if` needs `then` after the comparisons", remedy: "use the form `txn if mod(/a) = 3 then put /a 1`",
          at: first)
      }
      comparisons = try Self.comparisons(in: rest[1..<then], after: first)
      rest = rest[(then + 1)...]
    }
    let end = rest.firstIndex { $0.isKeyword("else") } ?? rest.endIndex
    success = try Self.split(rest[..<end], at: ";", after: first)
    if end < rest.endIndex { failure = try Self.split(rest[(end + 1)...], at: ";", after: rest[end]) }
    if let last = failure.last, last.count == 1, let word = last.first, word.isKeyword("fail") {
      fail = word
      failure.removeLast()
    }
  }

  static func comparisons(in words: ArraySlice<Word>, after previous: Word) throws(ShellError) -> [ArraySlice<Word>] {
    try split(words, at: "and", after: previous)
  }

  private static func split(
    _ words: ArraySlice<Word>, at separator: String, after previous: Word
  ) throws(ShellError) -> [ArraySlice<Word>] {
    let parts = words.split(omittingEmptySubsequences: false) { $0.isKeyword(separator) }
    if parts.contains(where: \.isEmpty) {
      throw .badArguments("a comparison or request is missing", at: words.first ?? previous)
    }
    return parts
  }
}
