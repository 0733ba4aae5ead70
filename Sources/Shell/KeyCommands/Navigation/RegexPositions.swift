/// A regular expression as the positions of a Glushkov automaton: one for each character, class or anchor in the
/// pattern, with the positions that may follow it.
///
///     a(b|c)*d      position   0: a      1: b      2: c      3: d        first: 0   last: 3
///                   follows    1, 2, 3   1, 2, 3   1, 2, 3   none
struct RegexPositions {
  /// A set of positions, with one bit for each.
  typealias Mask = UInt128

  enum Symbol {
    /// The part of the pattern that matches one character.
    case character(String)
    case lineStart, lineEnd, wordBoundary, notWordBoundary
  }

  /// A part of the pattern. By default, it matches only the empty text.
  struct Fragment {
    var first: Mask = 0
    var last: Mask = 0
    var matchesEmpty = true
  }

  private struct Unsupported: Error {}

  private(set) var symbols: [Symbol] = []
  private(set) var follows: [Mask] = []
  private(set) var whole = Fragment()
  private var rest: Substring

  /// Nil if the pattern has too many positions, or rare syntax such as a back reference or a lookahead.
  /// - Parameter pattern: one that `Regex` accepts.
  init?(_ pattern: String) {
    rest = pattern[...]
    guard let fragment = try? readAlternatives(), rest.isEmpty else { return nil }
    whole = fragment
  }

  private mutating func readAlternatives() throws -> Fragment {
    var union = Fragment(matchesEmpty: false)
    repeat {
      var sequence = Fragment()
      while let next = rest.first, next != "|", next != ")" { sequence = join(sequence, try readRepetition()) }
      union.first |= sequence.first
      union.last |= sequence.last
      if sequence.matchesEmpty { union.matchesEmpty = true }
    } while skip("|")
    return union
  }

  /// Reads the atom once for each copy, so that `a{2,3}` becomes `aaa?`, and `a{2,}` becomes `aa+`.
  private mutating func readRepetition() throws -> Fragment {
    let start = rest
    var copies = [try readAtom()]
    guard let (least, most) = try readQuantifier() else { return copies[0] }
    // A lazy quantifier changes where a match ends, but not whether there is one.
    _ = skip("?")
    if most == 0 || copies[0].first == 0 { return Fragment() }
    let end = rest
    while copies.count < most ?? least {
      rest = start
      copies.append(try readAtom())
    }
    rest = end
    if most == nil, let last = copies.last { link(last.last, to: last.first) }
    for index in copies.indices.dropFirst(least) { copies[index].matchesEmpty = true }
    return copies.reduce(Fragment()) { join($0, $1) }
  }

  private mutating func readQuantifier() throws -> (least: Int, most: Int?)? {
    if skip("?") { return (0, 1) }
    if skip("*") { return (0, nil) }
    if skip("+") { return (1, nil) }
    guard skip("{") else { return nil }
    guard let least = readNumber() else { throw Unsupported() }
    let most = skip(",") ? readNumber() : least
    guard skip("}") else { throw Unsupported() }
    return (least, most)
  }

  private mutating func readNumber() -> Int? {
    let digits = rest.prefix { ("0"..."9").contains($0) }
    rest = rest[digits.endIndex...]
    return Int(digits)
  }

  private mutating func readAtom() throws -> Fragment {
    if skip("(?:") || skip("(") {
      let group = try readAlternatives()
      guard skip(")") else { throw Unsupported() }
      return group
    }
    guard symbols.count < Mask.bitWidth else { throw Unsupported() }
    let position = Mask(1) << symbols.count
    symbols.append(try readSymbol())
    follows.append(0)
    return Fragment(first: position, last: position, matchesEmpty: false)
  }

  private mutating func readSymbol() throws -> Symbol {
    if skip("^") { return .lineStart }
    if skip("$") { return .lineEnd }
    if skip("\\b") { return .wordBoundary }
    if skip("\\B") { return .notWordBoundary }
    var text = rest.prefix(1)
    switch text {
    case "?", "*", "+": throw Unsupported()
    case "\\":
      text = rest.prefix(2)
      guard let escaped = text.last, escaped.isPunctuation || escaped.isSymbol || "dDsSwWrt ".contains(escaped) else {
        throw Unsupported()
      }
    case "[":
      // Classes can nest, and contain literal brackets.
      let end = rest.indices.first { rest[$0] == "]" && (try? Regex(String(rest[...$0]))) != nil }
      guard let end else { throw Unsupported() }
      text = rest[...end]
    default: break
    }
    rest = rest[text.endIndex...]
    return .character(String(text))
  }

  private mutating func skip(_ text: String) -> Bool {
    guard rest.hasPrefix(text) else { return false }
    rest = rest.dropFirst(text.count)
    return true
  }

  private mutating func join(_ left: Fragment, _ right: Fragment) -> Fragment {
    link(left.last, to: right.first)
    return Fragment(
      first: left.matchesEmpty ? left.first | right.first : left.first,
      last: right.matchesEmpty ? left.last | right.last : right.last,
      matchesEmpty: left.matchesEmpty && right.matchesEmpty)
  }

  private mutating func link(_ sources: Mask, to targets: Mask) {
    for position in follows.indices where sources & (1 << position) != 0 { follows[position] |= targets }
  }
}
