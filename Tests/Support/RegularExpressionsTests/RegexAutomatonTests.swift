import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage

@Suite("Regular expressions, as grep uses them", .timeLimit(.minutes(5)))
struct RegexAutomatonTests {
  private var random = SeededGenerator(seed: TestSeed.make())

  private mutating func text(of parts: String, _ count: ClosedRange<Int>) -> String {
    let parts = parts.split(separator: " ")
    return (0..<Int.random(in: count, using: &random)).map { _ in parts.randomElement(using: &random)! }.joined()
  }

  private func matches(of pattern: String, in lines: [String], ignoresCase: Bool = false) throws -> [String] {
    let pattern = try LinePattern([Word(pattern)], ignoresCase: ignoresCase)
    return pattern.lines(in: lines.map { $0 + "\n" }.joined().data).map { String(decoding: $0, as: UTF8.self) }
  }

  @Test("Every pattern that Regex accepts matches the same lines as there")
  mutating func likeRegex() throws {
    let signs =
      #"? * + | . ^ $ {0} {1,2} {2,} { } ] [ab] [|a] []a] [^a] [[:upper:]] (a|b) (?:a*b) (^a|k) ( ) "#
      + #"(?i) (?-i) (?i:a) {,2} \p{Lu} (?#a) (?!b) \b \w \d \s \| \x61 \Q\E é"#
    for _ in 0..<TestTier.count(everyday: 600, merge: 4000) {
      let pattern = text(of: String(repeating: "a a b b A k ab ", count: 4) + signs, 1...5)
      let ignoresCase = Bool.random(using: &random)
      guard let expression = try? Regex(pattern).ignoresCase(ignoresCase).wordBoundaryKind(.simple) else { continue }
      let lines = (0..<12).map { _ in text(of: "a a b b A k ab B | . 1 ] \t \r é É", 1...4) }
      let found = try matches(of: pattern, in: lines, ignoresCase: ignoresCase)
      #expect(found == lines.filter { $0.contains(expression.dotMatchesNewlines()) }, "\(pattern) in \(lines)")
    }
  }

  private func compareWithGrep(_ patterns: [String], on lines: [String]) async throws {
    let folder = TemporaryFolder()
    let file = try folder.write(lines.joined(separator: "\n") + "\n", to: "lines")
    for pattern in patterns {
      let flags = pattern.hasPrefix("(?i)") ? "-Ei" : "-E"
      let expected = try await Program.run("grep", [flags, "-e", String(pattern.trimmingPrefix("(?i)")), file])
      try #require(!LinePattern([Word(pattern)]).backtracks, "\(pattern)")
      #expect(try matches(of: pattern, in: lines).map { $0 + "\n" }.joined() == expected.text, "\(pattern)")
    }
  }

  @Test("Ordinary patterns need no backtracking, and match the same lines as in the system's grep")
  mutating func likeGrep() async throws {
    var lines = ["redis.prod.svc", "env:prod", "env=prod\r", Self.host, "example.org"]
    lines += (0..<200).map { _ in text(of: "prod PROD a A 1 _ . : ' - / + | $ ^ ~ \r", 0...5) }
    var patterns = [
      #"\bprod\b"#, #"\<prod\>"#, "^env=.*$", "prod$", "^[[:punct:]]+$", "^$", #"(?i)^([a-z]+\.?)+$"#,
      #"^([a-z0-9-]{1,63}\.?)+[a-z]{2,63}$"#,
      (0..<300).map { _ in text(of: "prod a 1 _ :", 3...5) }.joined(separator: "|"),
    ]
    let parts =
      #"\bprod prod\b \Ba 1\B \<a \<\w .\> . .* \w+ [.:] (a|_)? [[:punct:]] [^[:punct:]a] [a-z]{2,5} (a|1.){2} "#
      + #"\W{2,} (^|:) (a|$) a|1 (prod|A+)* \$"#
    for _ in 0..<TestTier.count(everyday: 60, merge: 400) {
      patterns.append(text(of: "(?i)", 0...1) + text(of: parts, 1...3))
    }
    try await compareWithGrep(patterns, on: lines)
  }

  @Test("A pattern may have more states than the cache holds")
  mutating func fullCache() async throws {
    try await compareWithGrep(
      ["a[ab]{18}c$"], on: (0..<300).map { _ in text(of: "a b", 30...90) + text(of: "c", 1...2) })
  }

  @Test(
    "Escaped angle brackets still match themselves, also beside rare syntax",
    arguments: [#"\</a\>"#, #"-\>"#, #"[\<]/"#, #"\<prod\>"#, #"\Q\<\E"#], ["", "(?!x)"])
  func angleBrackets(pattern: String, rareSyntax: String) throws {
    let line = #"</a> -> a.prod \<"#
    #expect(try matches(of: rareSyntax + pattern, in: [line, "/a - products"]) == [line])
  }

  @Test(
    "Deep nesting is an error",
    arguments: TestTier.sample(["[", "(", "[]", "[^]", #"[\]"#, #"[\Q]\E"#, "[[:alpha:]", "(?:["], every: 3))
  func deepNesting(opening: String) {
    let error = #expect(throws: ShellError.self) { try matches(of: String(repeating: opening, count: 5000), in: []) }
    #expect(error?.cause?.contains("nested") == true)
  }

  @Test("The Kelvin sign is a k, which Regex itself forgets before a quantifier", arguments: ["k", "k+"])
  func kelvinSign(pattern: String) throws {
    #expect(try matches(of: pattern, in: ["\u{212a}"], ignoresCase: true).count == 1)
  }

  private static let host = "paymentsgateway.production.internal.example.org:80"

  @Test("Nested repetitions need no backtracking")
  func nestedRepetitions() throws {
    #expect(try matches(of: #"^([a-z]+\.?)+$"#, in: [Self.host, "a.b", Self.host + "é"]) == ["a.b"])
  }
}
