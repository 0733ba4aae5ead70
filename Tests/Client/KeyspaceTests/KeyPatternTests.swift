import Foundation
import TestSupport
import Testing

@testable import Keyspace

@Suite struct KeyPatternTests {
  @Test(
    "Patterns match by segment",
    arguments: [
      ("port", "/port", true), ("port", "/app/port", true), ("port", "/app/ports", false), ("port", "port", true),
      ("p*t", "/app/port", true), ("p*t", "/port/a", false), ("*", "/a/b", true), ("*.c*f", "/x/a.conf.cf", true),
      ("db/*", "/app/db/host", true), ("db/*", "/app/db/a/b", false), ("db/*", "db/a", true), ("db/*", "adb/a", false),
      ("/app/*", "/app/a", true), ("/app/*", "/x/app/a", false), ("/app/*", "/app/a/b", false),
      ("/*/*/b", "/a/b", false),
      ("?", "/a", true), ("?", "/ab", false), ("[a-c]x", "/bx", true), ("[a-c]x", "/dx", false),
      ("[!a-c]x", "/dx", true),
      ("[]]", "/]", true), ("[a", "/[a", true), ("\\*", "/*", true), ("\\*", "/a", false), ("a**b", "/aXXb", true),
      ("a*b*c", "/abbbcbc", true), ("a*b*c", "/abbbcb", false), ("", "/a/", true), ("", "/a", false),
    ])
  func patterns(pattern: String, key: String, isMatch: Bool) {
    #expect(KeyPattern(Array(pattern.utf8)).matches(key.data) == isMatch)
  }

  @Test("** matches any depth, as the regular expression for it does")
  func anyDepth() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces = [("a", "a"), ("b", "b"), ("/", "/"), ("*a", "[^/]*a"), ("b**b", "b.*b"), ("/**/a", "/(?:.*/)?a")]
    var matchCount = 0
    for _ in 0..<300 {
      let chosen = (0...Int.random(in: 0...3, using: &random)).map { _ in pieces.randomElement(using: &random)! }
      let text = chosen.map(\.0).joined()
      let regex = try Regex((text.hasPrefix("/") ? "" : "(?:.*/)?") + chosen.map(\.1).joined())
      for _ in 0..<30 {
        let key = String((0...Int.random(in: 0...7, using: &random)).map { _ in "ab/".randomElement(using: &random)! })
        let isMatch = key.wholeMatch(of: regex) != nil
        #expect(KeyPattern(Array(text.utf8)).matches(key.data) == isMatch, "\(text) on \(key)")
        if isMatch { matchCount += 1 }
      }
    }
    #expect(matchCount > 100)
  }

  @Test("A pattern for whole keys reads only keys that can match")
  func heads() {
    #expect(KeyPattern(Array("/app/d*/x".utf8)).head == "/app/d".data)
    #expect(KeyPattern(Array("app/x".utf8)).head == Data())
  }
}
