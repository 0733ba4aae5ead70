import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import SystemShell

@Suite(.timeLimit(.minutes(5))) struct ParserTests {
  private let parser: Parser

  init() throws {
    let definitions = [
      "big": "get /k | jq '.a>0'  # a comment", "all": "ls /t | each k", "t": "time", "in": "put /k < f | tr -d ';'",
    ]
    let plain = CommandTable.standard.parser
    parser = Parser(plain.grammar, aliases: try definitions.mapValues { try plain.statements(in: $0)[0].words })
  }

  /// The tree with brackets around each command, and the text for the system shell in braces.
  private func outline(_ call: Call) -> String {
    let command = call.first
    var text = (command.command == nil ? "?" : "") + command.words.map(\.text).joined(separator: " ")
    if let file = command.redirections.input?.file { text += " <\(file.text)" }
    if let output = command.redirections.output { text += " {\(output.line.text)}" }
    switch call {
    case .command: return "[\(text)]"
    case .wrapper(_, let inner): return "[\(text) \(outline(inner))]"
    case .pipe(_, let consumer): return "[\(text)] → \(outline(consumer.call))"
    }
  }

  @Test(arguments: [
    ("time let x = get /k | jq '.a|b'", "[time [let x = [get /k {jq '.a|b'}]]]"),
    ("ls /t | sort|each k put $k 1", "[ls /t {sort}] → [each k [put $k 1]]"),
    ("time get /k | jq .|put /k", "[time [get /k {jq .}] → [put /k]]"),
    ("!cat f|put /k", "[! cat f] → [put /k]"),
    ("ls | each k get $k | jq . | put $k", "[ls] → [each k [get $k {jq . }] → [put $k]]"),
    ("ls | each k !echo \"$k\" | put $k", "[ls] → [each k [! echo \"$k\" ] → [put $k]]"),
    ("get /k | grep '| put x' | (a | each b)", "[get /k {grep '| put x' | (a | each b)}]"),
    ("put /k < f | tr -d ';'", "[put /k <f {tr -d ';'}]"),
    ("assert mod(/a) > 3 | cut -d'>' -f1", "[assert mod(/a) > 3 {cut -d'>' -f1}]"),
    ("put /k <<E | tee 'a b'\nvalue\nE", "[put /k value\n {tee 'a b'\n}]"),
    ("true a | b", "[true a | b]"), ("alias a get /k | b", "[alias a get /k | b]"),
    ("big", "[get /k {jq '.a>0'}]"), ("t big -r 'a b' | wc", "[time [get /k {jq '.a>0' -r 'a b' | wc}]]"),
    ("in", "[put /k <f {tr -d ';'}]"), ("all put $k {\"a\": 1}", "[ls /t] → [each k [put $k {\"a\": 1}]]"),
    ("repeat 3 $pause get /k", "[repeat 3 $pause [get /k]]"), ("time $c /k", "[time [?$c /k]]"),
    ("lease $verb 60", "[?lease $verb 60]"), ("--command-timeout $t get /k", "[--command-timeout $t get /k]"),
    ("ptu /k | each k", "[?ptu /k] → [each k]"), ("let x =", "[let x =]"),
  ])
  func tree(line: String, expected: String) throws {
    #expect(outline(parser.parse(try parser.statements(in: line)[0])) == expected)
  }

  @Test("The words after `| each` have their own place in the line", arguments: ["ls /t | sort|", "!echo a  |  "])
  func positions(source: String) throws {
    let line = source + "each k put $k 'a b'"
    let word = try #require(parser.parse(try parser.statements(in: line)[0]).commands.last?.words.last)
    #expect(word.span == (line.count - 5)..<line.count && word.column == line.count - 4)
  }

  private static let pieces = [
    "get /k", "put", "ls", "time", "let x =", "repeat 2", "assert --fails", "txn if mod(a)", "alias a", "lease", "big",
    "all", "t", "!", "|", "| each k", "|each", "| put", ">", ">>", "<", "<<E", "\nE\n", "&", "&&", "||", ";", "--",
    "-w",
    "'", "\"", "\\", "$x", "$(", ")", "`", "{", "}", "[", "#", "\n", "\r\n", "\\\n", "é", "{\"a\": 1}",
  ]

  @Test("No text crashes the parser, and every span lies within the source")
  func randomText() {
    var random = SeededGenerator(seed: TestSeed.make())
    var consumerCount = 0
    for _ in 0..<TestTier.count(everyday: 500, merge: 3000, release: 20_000) {
      let text = (0..<Int.random(in: 1...12, using: &random)).map { _ in
        Self.pieces.randomElement(using: &random)! + (Int.random(in: 0..<5, using: &random) == 0 ? "" : " ")
      }.joined()
      let source = Array(text.utf8)
      let unfinished = Draft(source, parser, continuation: { _ in true }, until: { _ in false }).statements
      let finished = (try? parser.statements(in: text)) ?? []
      for statement in finished + unfinished {
        let call = parser.parse(statement)
        if call.consumer != nil { consumerCount += 1 }
        let words = statement.words + call.parts.flatMap(\.leadingWords)
        #expect(words.allSatisfy { $0.span.lowerBound >= 0 && $0.span.upperBound <= source.count }, "\(text)")
      }
      for word in finished.flatMap(\.words) where word.origin == .bare {
        #expect(source[word.span].elementsEqual(word.bytes), "\(text)")
      }
      if let typed = TypedLine(text, parser) { #expect((0...source.count).contains(typed.start), "\(text)") }
    }
    #expect(consumerCount > 0)
  }

  @Test(
    "A line of ten times the length takes about ten times as long",
    arguments: [
      ("get k", " | a"), ("ls", " | each k ls"), ("", "time "), ("txn if", " mod(a) > 1 and"), ("echo", " a;"),
      ("put", " `a"), ("put k", " -$x=1"), ("lab partition a", " | b"), ("big", " | a"), ("!a", " | b"), ("put", " !a"),
      ("lock l --", " a;"), ("", "--hex "),
    ])
  func linearTime(start: String, repeated: String) async throws {
    let factor = try await growth(from: 300) { count in
      _ = parser.parse(try parser.statements(in: start + String(repeating: repeated, count: count))[0])
    }
    #expect(factor < 30)
  }
}
