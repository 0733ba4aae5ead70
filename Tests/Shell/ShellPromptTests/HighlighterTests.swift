import Foundation
import LineEditing
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellPrompt
@testable import ShellCore
@testable import ShellLanguage

@Suite("Colours while typing", .timeLimit(.minutes(5)))
struct HighlighterTests {
  private static let letters = ["1": "c", "36": "f", "32": "s", "31": "!", "2": "#"]

  /// The style of each character: c for a command, f for a flag, s for a string, # for a comment, and ! for a mistake.
  private func marks(_ line: String, _ variables: Variables = Variables()) -> String {
    var settings = Settings()
    settings.aliases["ll"] = [Word("lease"), Word("list")]
    let translator = Translator(table: .standard, settings: settings, variables: variables)
    let highlights = Highlighter(translator: translator).highlights(line)
    var offset = 0
    let marks = line.unicodeScalars.map { scalar in
      defer { offset += UTF8.width(scalar) }
      return highlights.first { $0.range.contains(offset) }.map { Self.letters[$0.style]! } ?? " "
    }
    return marks.joined()
  }

  @Test("Each line of Highlights.txt has the marks below it")
  func table() throws {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Highlights.txt")
    let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n", omittingEmptySubsequences: false)
      .filter { !$0.hasPrefix("//") }
    for pair in stride(from: 0, to: lines.count - 1, by: 2) {
      let typed = lines[pair].replacing("⏎", with: "\n").dropLast()
      #expect(marks(String(typed)) == lines[pair + 1].dropLast(), "typed: \(typed)")
    }
  }

  @Test(
    "Known and unknown variables are marked, once there is one",
    arguments: [
      ("$c /a", "ff   "), ("$nope /a", "!!!!!   "), ("put /a $c", "ccc    ff"), ("put /$x $c", "ccc  !! ff"),
      ("put \"a $c\" '$x'", "ccc sssffs ssss"), ("get /a | cat $x", "ccc    c       "), ("put /a $", "ccc     "),
      ("put /a $com", "ccc        "), ("put /a ${c}x", "ccc    ffff "), ("get --$c", "ccc   ff"),
    ])
  func variables(line: String, expected: String) {
    var variables = Variables()
    variables.setParameter(Array("get".utf8), as: "c")
    variables.setParameter(Array("get".utf8), as: "command")
    #expect(marks(line, variables) == expected)
    #expect(marks("put /a $x") == "ccc      ")
  }

  @Test("The time for a line doesn't grow with the square of its words")
  func quick() async throws {
    let factor = try await growth(from: 200) { count in
      _ = Highlighter(translator: Translator(table: .standard)).highlights(
        "watches " + String(repeating: "a ", count: count))
    }
    #expect(factor < 30)
  }
}
