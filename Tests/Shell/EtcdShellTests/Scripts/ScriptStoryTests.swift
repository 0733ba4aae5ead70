import Foundation
import TestSupport
import Testing

/// Runs each story of ScriptStories.txt: lines for bash after `$` and `>`, and then all that they print.
@Suite("Stories of scripts", .timeLimit(.minutes(10)))
struct ScriptStoryTests {
  struct Story: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var commands = ""
    var output = ""
  }

  static let stories: [Story] = {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "ScriptStories.txt")
    return try! String(contentsOf: file, encoding: .utf8).split(separator: "### ").map { text in
      let lines = text.split(separator: "\n")
      var story = Story(testDescription: String(lines[0]))
      for line in lines.dropFirst() {
        if line.hasPrefix("$ ") || line.hasPrefix("> ") {
          story.commands += line.dropFirst(2) + "\n"
        } else {
          story.output += line + "\n"
        }
      }
      return story
    }
  }()

  @Test("The program prints what the story says", arguments: stories)
  func tell(story: Story) async throws {
    let output = try await runInShell(story.commands)
    #expect(output.text.split(separator: "\n").map { $0 + "\n" }.joined() == story.output)
  }
}
