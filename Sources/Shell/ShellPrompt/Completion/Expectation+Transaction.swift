import KeyCommands
import ShellCore
import ShellLanguage

extension CommandTable {
  /// The possible continuations of a transaction that is typed on one line.
  func expectation(inTransaction words: ArraySlice<Word>, typed: [UInt8]) -> Expectation {
    let given = OneLineTransaction.withSemicolonsApart(Array(words))
    let last = given.lastIndex { word in OneLineTransaction.keywords.contains(where: word.isKeyword) }
    let part = last.map { given[($0 + 1)...] } ?? given[...]
    if let last, given[last].isKeyword("if") || given[last].isKeyword("and") {
      guard let word = part.last else { return .comparison }
      if !word.bytes.isEmpty, word.bytes.allSatisfy(Comparison.isSign) { return .nothing }
      guard part.count == 1 else { return .keyword(["and", "then"]) }
      guard let close = word.bytes.lastIndex(of: UInt8(ascii: ")")) else { return .nothing }
      return .keyword(close + 1 == word.bytes.count ? Comparison.signs : ["and", "then"])
    }
    if !part.isEmpty { return expectation(for: role(of: typed, after: part, Settings()), typed: typed) }
    if last != nil { return .keyword(OneLineTransaction.requests) }
    let first = Parameter("request", .choice(["if"] + OneLineTransaction.requests), repeated: true)
    return .parameter(first, of: self["txn"]!, words: given)
  }
}
