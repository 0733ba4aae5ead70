/// The syntax tree of a regular expression that needs no backtracking.
package indirect enum RegexTree {
  /// A part of the pattern that matches one character.
  package struct Atom: Hashable {
    let text: String
    let ignoresCase: Bool
  }

  package enum Anchor {
    case lineStart, lineEnd, wordStart, wordEnd, wordBoundary, notWordBoundary, notAfterWord, notBeforeWord
  }

  struct Unsupported: Error {}

  case atom(Atom)
  case anchor(Anchor)
  case sequence([RegexTree])
  case alternatives([RegexTree])
  case repetition(RegexTree, least: Int, most: Int?)

  /// Parses a pattern. Throws for unsupported syntax, such as a back reference or a lookahead.
  /// - Parameter tokens: a pattern that `Regex` has already accepted, so that its nesting depth is known to be safe.
  package init(_ tokens: RegexTokens, ignoresCase: Bool) throws {
    var parser = Parser(rest: tokens.all[...])
    self = try parser.readAlternatives(ignoresCase: ignoresCase)
    guard parser.rest.isEmpty else { throw Unsupported() }
  }

  /// Returns literal texts of which every match contains at least one, so that a search can skip lines without them.
  /// If no such text is known, the result is `[[]]`: just the empty text, which every line contains.
  /// - Parameter isUseful: whether a candidate set of literals is a good filter. The longest literals are tried first.
  package func requiredTexts(preferring isUseful: ([[UInt8]]) -> Bool) -> [[UInt8]] {
    switch self {
    case .atom, .anchor: return [[]]
    case .alternatives(let branches): return branches.flatMap { $0.requiredTexts(preferring: isUseful) }
    case .repetition(let body, let least, _): return least > 0 ? body.requiredTexts(preferring: isUseful) : [[]]
    case .sequence(let parts):
      // All parts must match, so the texts of any one part will do, and the best set is chosen. Each run of adjacent
      // literal bytes is also a candidate set, with one text: `ab.cd` yields ["ab"] and ["cd"].
      let runs = parts.map(\.literalByte).split(separator: nil).map { run in [run.compactMap(\.self)] }
      func minLength(_ texts: [[UInt8]]) -> Int { texts.map(\.count).min() ?? 0 }
      let nestedCandidates = parts.map { $0.requiredTexts(preferring: isUseful) }
      let candidates = (runs + nestedCandidates).sorted { minLength($0) > minLength($1) }
      let minUsefulLength = 3
      return candidates.first { minLength($0) >= minUsefulLength && isUseful($0) } ?? candidates.first ?? [[]]
    }
  }

  /// The only byte that this node matches; nil if the node isn't a plain literal.
  private var literalByte: UInt8? {
    guard case .atom(let atom) = self, !atom.ignoresCase else { return nil }
    if atom.text == #"\."# { return UInt8(ascii: ".") }
    // Exclude the wildcard, and the three characters with non-ASCII equivalents: "K" also matches the Kelvin sign.
    guard atom.text.utf8.count == 1, !".K;`".contains(atom.text) else { return nil }
    return atom.text.utf8.first
  }
}

private struct Parser {
  var rest: ArraySlice<String>

  mutating func readAlternatives(ignoresCase: Bool) throws -> RegexTree {
    var ignoresCase = ignoresCase
    var branches: [RegexTree] = []
    repeat {
      var parts: [RegexTree] = []
      while let next = rest.first, next != "|", next != ")" {
        if let caseOption = readCaseOption(before: ")") {
          ignoresCase = caseOption
        } else {
          parts.append(try readRepetition(ignoresCase: ignoresCase))
        }
      }
      branches.append(.sequence(parts))
    } while skip("|")
    return .alternatives(branches)
  }

  /// Reads `(?i` or `(?-i` followed by `end`, and returns whether to ignore case. Returns nil if neither is next.
  private mutating func readCaseOption(before end: String) -> Bool? {
    if skip("(?i" + end) { return true }
    return skip("(?-i" + end) ? false : nil
  }

  private mutating func readRepetition(ignoresCase: Bool) throws -> RegexTree {
    let body: RegexTree
    let caseOption = readCaseOption(before: ":")
    if caseOption != nil || skip("(?:") || skip("(") {
      body = try readAlternatives(ignoresCase: caseOption ?? ignoresCase)
      guard skip(")") else { throw RegexTree.Unsupported() }
    } else {
      body = try readToken(ignoresCase: ignoresCase)
    }
    guard let (least, most) = try readQuantifier() else { return body }
    // Ignore a lazy quantifier's `?`, because it changes where a match ends, but not whether there is one.
    _ = skip("?")
    return .repetition(body, least: least, most: most)
  }

  private mutating func readQuantifier() throws -> (least: Int, most: Int?)? {
    if skip("?") { return (0, 1) }
    if skip("*") { return (0, nil) }
    if skip("+") { return (1, nil) }
    // A brace starts a quantifier only before a digit, comma or space. Otherwise it is literal, as in `"spec":{"`.
    guard let second = rest.dropFirst().first, "0123456789, ".contains(second), skip("{") else { return nil }
    let least = readNumber()
    let most = skip(",") ? readNumber() : least
    guard least != nil || most != nil, skip("}") else { throw RegexTree.Unsupported() }
    return (least ?? 0, most)
  }

  private mutating func readNumber() -> Int? {
    let digits = rest.prefix { Int($0) != nil }
    rest = rest[digits.endIndex...]
    return Int(digits.joined())
  }

  private mutating func readToken(ignoresCase: Bool) throws -> RegexTree {
    let token = rest.removeFirst()
    let atom = RegexTree.atom(RegexTree.Atom(text: token, ignoresCase: ignoresCase))
    switch token {
    case "^", #"\A"#: return .anchor(.lineStart)
    case "$", #"\z"#: return .anchor(.lineEnd)
    case #"\b"#: return .anchor(.wordBoundary)
    case #"\B"#: return .anchor(.notWordBoundary)
    // These two anchors also match the literal bracket, which people escape by habit, as in `\</a\>`.
    case #"\<"#: return .alternatives([.anchor(.wordStart), atom])
    case #"\>"#: return .alternatives([.anchor(.wordEnd), atom])
    case "?", "*", "+", #"\x"#: throw RegexTree.Unsupported()
    default:
      guard token.first == "\\", let escaped = token.dropFirst().first else { return atom }
      let matchesOneCharacter = escaped.isPunctuation || escaped.isSymbol || "dDsSwWpPxnrt ".contains(escaped)
      if matchesOneCharacter { return atom }
      throw RegexTree.Unsupported()
    }
  }

  private mutating func skip(_ text: String) -> Bool {
    guard rest.starts(with: text.lazy.map(String.init)) else { return false }
    rest = rest.dropFirst(text.count)
    return true
  }
}
