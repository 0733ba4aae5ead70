import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage

@Suite("The patterns of grep", .timeLimit(.minutes(5)))
struct GrepPatternTests {
  private var random = SeededGenerator(seed: TestSeed.make())

  private mutating func text(of parts: String, _ count: ClosedRange<Int>) -> String {
    let parts = parts.split(separator: " ")
    return (0..<Int.random(in: count, using: &random)).map { _ in parts.randomElement(using: &random)! }.joined()
  }

  private func matches(of pattern: String, in lines: [String], ignoresCase: Bool = false) throws -> [String] {
    try LinePattern(Word(pattern), ignoresCase: ignoresCase).lines(
      in: lines.joined(separator: "\n").data, decodes: false
    )
    .map { String(decoding: $0, as: UTF8.self) }
  }

  @Test("Every pattern that Regex accepts matches the same lines as there")
  mutating func likeRegex() throws {
    let signs =
      #"? * + | . ^ $ {0} {1,2} {2,} { } ] [ab] [|a] []a] [^a] [[:upper:]] (a|b) (?:a*b) (^a|k) ( ) "#
      + #"(?i) (?#a) (?!b) \b \w \d \s \| \x61 \Q\E é"#
    for _ in 0..<TestTier.count(everyday: 600, merge: 4000) {
      let pattern = text(of: String(repeating: "a a b b A k ab ", count: 4) + signs, 1...5)
      let ignoresCase = Bool.random(using: &random)
      guard let expression = try? Regex(pattern).ignoresCase(ignoresCase).wordBoundaryKind(.simple) else { continue }
      let lines = (0..<12).map { _ in text(of: "a a b b A k ab B | . 1 ] \t \r é É", 1...4) }
      let found = try matches(of: pattern, in: lines, ignoresCase: ignoresCase)
      #expect(found == lines.filter { $0.contains(expression) }, "\(pattern) in \(lines)")
    }
  }

  @Test("Word boundaries are those of the system's grep")
  mutating func likeGrep() async throws {
    let folder = TemporaryFolder()
    let lines = ["redis.prod.svc", "env:prod"] + (0..<200).map { _ in text(of: "prod a 1 _ . : ' - /", 1...5) }
    try folder.write(lines.joined(separator: "\n") + "\n", to: "lines")
    for pattern in [#"\bprod\b"#] + (0..<40).map({ _ in text(of: #"\bprod prod\b \Ba 1\B . \w+ [.:] (a|_)?"#, 1...3) })
    {
      let expected = try await Program.run("grep", ["-E", pattern, folder.file("lines")]).text
      #expect(try matches(of: pattern, in: lines).map { $0 + "\n" }.joined() == expected, "\(pattern)")
    }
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

  @Test("Ctrl-C ends a search that backtracks forever, and the keys stay")
  func interruption() throws {
    let terminal = try PseudoTerminal.run(Program.etch)
    try terminal.wait(for: "etch:memory")
    try terminal.run(":set pager off")
    // The first page of the scan ends with the 32nd key.
    for number in 1...32 { try terminal.run("put /a\(number) found") }
    try terminal.run("put /host \(Self.host)")
    terminal.type(#"grep '^(?!x)([a-z]+\.?)+$'"# + "\r")
    try terminal.wait(for: "/a9")
    terminal.type("\u{3}")
    try terminal.wait(for: "etch:memory")
    #expect(try terminal.run("get /host").contains(Self.host))
  }
}
