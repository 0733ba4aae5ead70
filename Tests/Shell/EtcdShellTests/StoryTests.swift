import EmbeddedCluster
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(10))) struct StoryTests {
  @Test("Each story of Stories.txt gives its exact output", arguments: Story.all(in: "Stories.txt"))
  func run(story: Story) async throws {
    try await tell(story, in: CapturedSession(IndexOnlyEtcd(base: try EtcdNode.boot())))
  }

  @Test("Each story of ClusterStories.txt gives its exact output", arguments: Story.all(in: "ClusterStories.txt"))
  func runOnCluster(story: Story) async throws {
    let count = try #require(story.testDescription.first?.wholeNumberValue)
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: count))
    try await tell(story, in: CapturedSession(cluster, lab: cluster)) {
      $0.replacing(/\b[0-9a-f]{13,16}\b/, with: "ID")
    }
  }

  @Test("Each line of BadInput.txt gives its exact message and exit status", arguments: Story.all(in: "BadInput.txt"))
  func refuse(story: Story) async throws {
    try await story.tell { line in
      let (status, _, errors) = try await runScript(Array(line.utf8), named: "line")
      return ["\(status) \(errors.lines().first ?? "")"] + errors.lines(after: "    ").dropFirst()
    }
  }

  @Test(
    "bash prints what each story of ScriptStories.txt says",
    arguments: TestTier.sample(Story.all(in: "Scripts/ScriptStories.txt"), every: 3))
  func runInBash(story: Story) async throws {
    let output = try await runInShell(story.input.map { $0.dropFirst(2) + "\n" }.joined())
    // Piped stories cause this warning. LaunchStories.txt tests it.
    let warning = "warning: no cluster was specified, so etch is using a temporary in-memory node"
    try story.expect(story.input + output.text.lines().filter { !$0.isEmpty && !$0.hasPrefix(warning) })
  }

  @Test(
    "An atomic script that can't print commits nothing",
    .enabled("this system has no /dev/full") { FileManager.default.fileExists(atPath: "/dev/full") })
  func atomicWithFullOutput() async throws {
    let output = try await runInShell(
      "etch --data-dir data --atomic -c 'put /a 1' > /dev/full; echo $?; etch --data-dir data -c 'ls | wc -l'")
    #expect(
      output.text == "note: created a new data directory in data\n"
        + "Error: cannot write to standard output: No space left on device\n6\n0\n")
  }

  private func tell(_ story: Story, in captured: CapturedSession, normalize: (String) -> String = { $0 }) async throws {
    try await story.tell { line in
      let (output, errors) = (captured.sink.output, captured.sink.errors)
      do {
        try await captured.session.run(lines: line, rule: captured.session.systemLineRule)
      } catch {
        let error = ShellError(any: error)
        captured.session.console.writeErrorLine("[\(error.status)] Error: \(error.text())")
      }
      captured.session.console.flush()
      let actual = captured.sink.output.dropFirst(output.count) + captured.sink.errors.dropFirst(errors.count)
      return normalize(String(actual)).lines(after: "  ")
    }
    await captured.session.end()
  }
}
