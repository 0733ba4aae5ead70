/// Tests lines against a regular expression in linear time, by following all ``RegexPositions`` at once.
///
/// `Regex` decides which characters match each position, so that classes and case mean the same with both.
final class RegexAutomaton {
  private typealias Mask = RegexPositions.Mask

  private struct CharacterFacts {
    /// The positions that match the character.
    var positions: Mask = 0
    var isInWord = false
  }

  private let follows: [Mask]
  private let whole: RegexPositions.Fragment
  private let wordCharacter = /\w/
  private var classes: [(position: Mask, expression: Regex<AnyRegexOutput>)] = []
  private var lineStarts: Mask = 0
  private var lineEnds: Mask = 0
  private var wordBoundaries: Mask = 0
  private var notWordBoundaries: Mask = 0
  private var asciiFacts: [CharacterFacts] = []
  private var otherFacts: [Character: CharacterFacts] = [:]

  /// Nil if ``RegexPositions`` doesn't support the pattern.
  init?(_ pattern: String, ignoresCase: Bool) {
    guard let positions = RegexPositions(pattern) else { return nil }
    follows = positions.follows
    whole = positions.whole
    for (index, symbol) in positions.symbols.enumerated() {
      let position = Mask(1) << index
      switch symbol {
      case .character(let text):
        guard let expression = try? Regex(text).ignoresCase(ignoresCase) else { return nil }
        classes.append((position, expression))
      case .lineStart: lineStarts |= position
      case .lineEnd: lineEnds |= position
      case .wordBoundary: wordBoundaries |= position
      case .notWordBoundary: notWordBoundaries |= position
      }
    }
    asciiFacts = (0..<0x80).map { examine(Character(Unicode.Scalar(UInt8($0)))) }
  }

  func matches(_ line: UnsafeRawBufferPointer) -> Bool {
    if whole.matchesEmpty { return true }
    let isASCII = line.reduce(0, |) < 0x80
    if isASCII { return matches(line) { [asciiFacts] in asciiFacts[Int($0)] } }
    return matches(String(decoding: line, as: UTF8.self), facts: facts)
  }

  private func matches<Element>(_ line: some Sequence<Element>, facts: (Element) -> CharacterFacts) -> Bool {
    var expected = whole.first
    var anchors = lineStarts
    var isInWord = false
    for element in line {
      let character = facts(element)
      anchors |= character.isInWord == isInWord ? notWordBoundaries : wordBoundaries
      if expected & anchors != 0, pass(anchors, expecting: &expected) { return true }
      let matched = expected & character.positions
      if matched & whole.last != 0 { return true }
      // A match may also begin at the next character.
      expected = following(matched) | whole.first
      anchors = 0
      isInWord = character.isInWord
    }
    return pass(anchors | lineEnds | (isInWord ? wordBoundaries : notWordBoundaries), expecting: &expected)
  }

  /// Moves past the anchors that hold between two characters. Returns true if one of them completes a match.
  private func pass(_ anchors: Mask, expecting expected: inout Mask) -> Bool {
    var passed: Mask = 0
    while expected & anchors != passed {
      passed = expected & anchors
      expected |= following(passed)
    }
    return passed & whole.last != 0
  }

  private func following(_ positions: Mask) -> Mask {
    var rest = positions
    var result: Mask = 0
    while rest != 0 {
      result |= follows[rest.trailingZeroBitCount]
      rest &= rest - 1
    }
    return result
  }

  private func facts(about character: Character) -> CharacterFacts {
    if let byte = character.asciiValue { return asciiFacts[Int(byte)] }
    if let known = otherFacts[character] { return known }
    let facts = examine(character)
    otherFacts[character] = facts
    return facts
  }

  private func examine(_ character: Character) -> CharacterFacts {
    let text = String(character)
    var facts = CharacterFacts(isInWord: text.wholeMatch(of: wordCharacter) != nil)
    for (position, expression) in classes where text.wholeMatch(of: expression) != nil { facts.positions |= position }
    return facts
  }
}
