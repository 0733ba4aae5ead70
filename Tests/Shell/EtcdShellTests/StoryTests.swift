import EmbeddedCluster
import EtcdServer
import Foundation
import Testing

@testable import EtcdShell
@testable import ShellLanguage

/// Runs the sessions in Stories.txt and ClusterStories.txt, and compares their output.
@Suite(.timeLimit(.minutes(5))) struct StoryTests {
  struct Story: Sendable, CustomTestStringConvertible {
    var title: String
    var steps: [(command: String, expected: String)] = []
    var testDescription: String { title }

    static func all(in name: String) -> [Story] {
      let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: name)
      guard let text = try? String(contentsOf: file, encoding: .utf8) else { fatalError("cannot read \(file.path)") }
      var stories: [Story] = []
      for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
        if line.hasPrefix("# ") {
          stories.append(Story(title: String(line.dropFirst(2))))
        } else if line.hasPrefix("> ") {
          stories[stories.count - 1].steps.append((String(line.dropFirst(2)), ""))
        } else if line.hasPrefix("  "), let last = stories.last, !last.steps.isEmpty {
          stories[stories.count - 1].steps[last.steps.count - 1].expected += line.dropFirst(2) + "\n"
        }
      }
      return stories
    }
  }

  @Test("Each story of Stories.txt gives its exact output", arguments: Story.all(in: "Stories.txt"))
  func run(story: Story) async throws {
    try await run(story, CapturedSession(IndexOnlyEtcd(base: try EtcdNode.boot())))
  }

  @Test("Each story of ClusterStories.txt gives its exact output", arguments: Story.all(in: "ClusterStories.txt"))
  func runOnCluster(story: Story) async throws {
    let count = try #require(story.title.first?.wholeNumberValue)
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: count))
    try await run(story, CapturedSession(cluster, lab: cluster)) { text in
      text.replacing(/\b[0-9a-f]{13,16}\b/, with: "ID")
    }
  }

  private func run(
    _ story: Story, _ captured: CapturedSession, normalize: (String) -> String = { $0 }
  ) async throws {
    for (command, expected) in story.steps {
      let (output, errors) = (captured.sink.output, captured.sink.errors)
      do {
        for statement in try Tokenizer.statements(in: command) { try await captured.session.run(statement) }
      } catch {
        let error = ShellError(any: error)
        captured.session.console.writeErrorLine("[\(error.status)] Error: \(error.message)\(error.explanation)")
      }
      captured.session.console.flush()
      let actual = captured.sink.output.dropFirst(output.count) + captured.sink.errors.dropFirst(errors.count)
      #expect(normalize(String(actual)) == expected, "\(command)")
    }
    await captured.session.end()
  }
}
