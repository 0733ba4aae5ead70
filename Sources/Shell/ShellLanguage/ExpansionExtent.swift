/// Finds the end of `$(…)`, `$((…))` or `${NAME:-…}`, which may contain quotes and further expansions.
package struct ExpansionExtent {
  private enum Opening { case parenthesis, brace, singleQuote, ansiQuote, doubleQuote }

  private var openings: [Opening]
  private var isEscaped = false
  private var followsDollar = false

  /// Begins after the opening bracket.
  package init(inBraces: Bool) { openings = [inBraces ? .brace : .parenthesis] }

  /// True for a byte after `${NAME` that makes it more than a variable, or than another program's `${a.b}`.
  package static func beginsModifier(_ byte: UInt8) -> Bool { "-:=?+#%/".utf8.contains(byte) }

  /// The position after the expansion with which the text begins; nil if there is none, or if it is never closed.
  package static func end(in text: ArraySlice<UInt8>) -> Int? {
    let inBraces = text.starts(with: "${".utf8)
    guard inBraces || text.starts(with: "$(".utf8) else { return nil }
    let rest = text.dropFirst(2)
    if inBraces {
      let name = rest.prefix(while: Word.isNameCharacter)
      guard !name.isEmpty, rest.dropFirst(name.count).first.map(beginsModifier) == true else { return nil }
    }
    var extent = ExpansionExtent(inBraces: inBraces)
    return rest.firstIndex { extent.consume($0) }.map { $0 + 1 }
  }

  /// Reads the next byte. Returns true if it closes the expansion.
  package mutating func consume(_ byte: UInt8) -> Bool {
    let isAfterDollar = exchange(&followsDollar, with: false)
    if exchange(&isEscaped, with: false) { return false }
    switch (openings.last, Unicode.Scalar(byte)) {
    case (.singleQuote, "'"), (.ansiQuote, "'"), (.doubleQuote, "\""), (.parenthesis, ")"), (.brace, "}"):
      openings.removeLast()
    case (.singleQuote, _): break
    case (_, "\\"): isEscaped = true
    case (.ansiQuote, _): break
    case (_, "$"): followsDollar = true
    case (_, "{") where isAfterDollar: openings.append(.brace)
    case (_, "(") where isAfterDollar || openings.last == .parenthesis: openings.append(.parenthesis)
    case (.doubleQuote, _): break
    case (_, "'"): openings.append(isAfterDollar ? .ansiQuote : .singleQuote)
    case (_, "\""): openings.append(.doubleQuote)
    default: break
    }
    return openings.isEmpty
  }
}
