/// A regular expression, split into characters, escapes and bracket expressions.
package struct RegexTokens {
  package private(set) var all: [String] = []
  /// The deepest nesting of brackets, as in `[a[b]]`.
  package private(set) var bracketDepth = 0

  package init(_ pattern: String) {
    var rest = pattern[...]
    var depth = 0
    while !rest.isEmpty {
      let piece = Self.firstPiece(of: rest)
      rest = rest[piece.endIndex...]
      if depth == 0 { all.append("") }  // Begin a new token. Inside brackets, pieces extend the current token instead.
      if piece == "[:punct:]" {
        // Add the characters that POSIX counts as punctuation but Unicode classifies as symbols.
        all[all.count - 1] += #"[[:punct:]$+<=>\^`|~]"#
        continue
      }
      all[all.count - 1] += piece
      if piece.first == "[" { depth += 1 }
      if piece == "]", depth > 0 { depth -= 1 }
      bracketDepth = max(bracketDepth, depth)
    }
  }

  private static func firstPiece(of text: Substring) -> Substring {
    // Keep `[:punct:]` whole for `init` to replace. Keep `[]` and `[^]` whole, because that `]` is a literal.
    for opening in ["[:punct:]", "[]", "[^]"] where text.hasPrefix(opening) { return text.prefix(opening.count) }
    guard text.first == "\\" else { return text.prefix(1) }
    // An escape has two characters, except for `\Q…\E`, `\p{…}`, `\xHH` and `\cX`.
    return text.prefixMatch(of: /(?s)\\(?:Q.*?(?:\\E|$)|[pP]\{[^}]*\}|x[0-9a-fA-F]{2}|c.)/)?.output ?? text.prefix(2)
  }

  /// True for `.*?` and the like, which ask for the shortest match.
  package var hasLazyQuantifier: Bool {
    // Replace each escape and bracket expression with a letter, so that `\*?` and `[*?]` don't count.
    let withoutEscapesAndBrackets = all.map { $0.count == 1 ? $0 : "x" }.joined()
    return withoutEscapesAndBrackets.contains(/(?:[*+?]|\{[\d,]+\})\?/)
  }

  /// The pattern for Swift's `Regex`, which lacks `\<` and `\>`. They become "a word boundary or that bracket".
  package var swiftPattern: String {
    let replacements = [#"\<"#: #"(?:<|\b(?=\w))"#, #"\>"#: #"(?:>|\b(?!\w))"#]
    return all.map { replacements[$0] ?? $0 }.joined()
  }
}

extension Regex<AnyRegexOutput> {
  /// Compiles a pattern that matches lines as grep does. It overrides the default Unicode rules, by which
  /// `redis.prod.svc` would be a single word, and `.` would not match a carriage return.
  package init(forLines pattern: String, ignoresCase: Bool) throws {
    self = try Regex(pattern).ignoresCase(ignoresCase).wordBoundaryKind(.simple).dotMatchesNewlines()
  }
}
