import KeyCommands
import ShellCore
import ShellLanguage
import ShellSyntax

extension CommandTable {
  /// The possible continuations of a transaction that is typed on one line.
  func expectation(inTransaction words: ArraySlice<Word>, typed: [UInt8]) -> Expectation {
    let tokens = Array(words).withSemicolonsApart
    let keywordIndex = tokens.lastIndex { word in OneLineTransaction.keywords.contains(where: word.isKeyword) }
    let clause = keywordIndex.map { tokens[($0 + 1)...] } ?? tokens[...]
    if let keywordIndex, ["if", "and"].contains(where: tokens[keywordIndex].isKeyword) {
      return expectation(inComparison: clause, of: Comparison.targets + ["number"], followedBy: ["and", "then"])
    }
    // A request that has begun is completed like the command of the same name.
    if !clause.isEmpty { return expectation(for: parser.role(of: typed, after: clause), typed: typed) }
    if keywordIndex != nil { return .keyword(OneLineTransaction.requests) }
    let firstWord = Parameter("request", .choice(["if"] + OneLineTransaction.requests), repeated: true)
    return .parameter(firstWord, of: self["txn"]!, words: tokens)
  }

  func expectation(inAssertion words: ArraySlice<Word>) -> Expectation {
    let clause = words.lastIndex { $0.isKeyword("and") }.map { words[($0 + 1)...] } ?? words
    let targets = Comparison.targets + Comparison.Quantity.allCases.map(\.rawValue)
    return expectation(inComparison: clause, of: targets, followedBy: ["and"])
  }

  /// A comparison is typed as `value(k) = 1` or as `value(k)=1`.
  private func expectation(inComparison words: ArraySlice<Word>, of targets: [String], followedBy keywords: [String])
    -> Expectation
  {
    let afterComparison = Expectation.keyword(keywords)
    guard let last = words.last?.bytes else { return .comparison(targets: targets) }
    let endsInOperator = !last.isEmpty && last.allSatisfy(Comparison.isSign)
    if endsInOperator { return .nothing }  // After `value(k) =`, the value follows.
    if words.count > 1 { return afterComparison }  // After `value(k) = 1`.
    let endOfKey = UInt8(ascii: ")")
    if last.last == endOfKey { return .keyword(Comparison.signs) }  // After `value(k)`.
    return last.contains(endOfKey) ? afterComparison : .nothing  // After `value(k)=1`, or an unfinished key.
  }
}
