import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import LineEditing
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellSyntax

/// Completes keys that need quotes or backslashes.
enum KeyCompletion {
  static let segments = [
    "port", "staging", "Release Notes", "ann@example.com", "web@2", "[::1]:80", "hosts[0]", "a*b", "漢字", "it's", "x;",
    "$HOME", "#1", "a|grep", "{id}",
  ]

  enum Style: CaseIterable {
    case backslashes, single, double

    var quote: String { [.single: "'", .double: "\""][self] ?? "" }

    func escaped(_ text: some StringProtocol) -> String {
      switch self {
      case .backslashes: text.map { " '$*[@;#|{".contains($0) ? "\\\($0)" : "\($0)" }.joined()
      case .single: String(text).replacing("'", with: #"'\''"#)
      case .double: String(text).replacing("$", with: #"\$"#)
      }
    }
  }

  static func stage(_ keys: [String], isTerminal: Bool = false) async throws -> Stage {
    let node = try EtcdNode.boot()
    // Two revisions, so that there is a change to show or revert.
    for round in ["old ", ""] { _ = try await node.txn(TxnRequest(keys.map { .put($0, "\(round)port \($0)") })) }
    return try Stage(on: node, mode: .prompt, isTerminal: isTerminal)
  }

  /// The lines that Tab's candidates give, for a line with a mark at the cursor.
  static func completions(of marked: String, on stage: Stage) async -> [String] {
    let line = Array(marked.replacing("▏", with: "").utf8)
    let cursor = marked.prefix { $0 != "▏" }.utf8.count
    let found = await Completer(waitingFor: stage.session).complete(
      String(decoding: line, as: UTF8.self), cursor: cursor)
    return found.candidates.map {
      String(
        decoding: line[..<found.replacing.lowerBound] + $0.insertion.utf8 + line[found.replacing.upperBound...],
        as: UTF8.self)
    }
  }

  /// Types on after Tab, and compares the words of the line with those that a Unix shell finds.
  static func checkTypingOn(like shell: [String]) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for segment in Self.segments {
      let leaf = Self.segments.randomElement(using: &random)!
      let stage = try await stage(["/k/\(segment)/\(leaf)", "/s/\(segment) 1", "/s/\(segment) 2"])
      for style in Style.allCases {
        let start = style.escaped(segment.prefix(Int.random(in: 0..<segment.count, using: &random)))
        let directory = try #require(await completions(of: "put \(style.quote)/k/\(start)▏", on: stage).first)
        let key = try #require(await completions(of: directory + "▏", on: stage).first)
        let typed = "put \(style.quote)/s/\(start)"
        let shared = await Completer(waitingFor: stage.session).complete(typed, cursor: typed.utf8.count).commonPrefix
        let rest = style.escaped("v1 \(leaf)") + style.quote
        for (line, name) in [
          (directory + rest, "/k/\(segment)/v1 \(leaf)"), (key, "/k/\(segment)/\(leaf)"),
          ("put \(shared)\(rest)", "/s/\(segment) v1 \(leaf)"),
        ] {
          let words = try CommandTable.standard.parser.firstStatement(in: line + " 'team a'")?.words
          #expect(words?.map(\.text) == ["put", name, "team a"] && words?[1].mayHaveVariables == false, "\(line)")
          // Outside quotes, a Unix shell has more special characters.
          if style == .backslashes { continue }
          #expect(
            try await Program.run(shell[0], shell.dropFirst() + ["-c", "printf %s, \(line)"]).text == "put,\(name),")
        }
      }
      await stage.session.end()
    }
  }
}
