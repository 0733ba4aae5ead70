import EmbeddedCluster
import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore

@Suite("Results and advice that must not mislead", .timeLimit(.minutes(5)))
struct PromptAdviceTests {
  @Test(
    arguments: [
      ("put /a 1\nput /b 1\nput /b 2\ncompaction 4 -y\nlog /a", "unchanged since revision 2"),
      ("put /a 1\ncompaction 999 -y", "the current revision is 2"),
      ("put /a 1\nput /a 2\nput /a 3 --if-rev 2", "modified at revision 3"),
      ("lease timetolive 7587869753155676165", "694d875696c66805"),
      ("put user:1:name ann\nls user:", "user:1:name"), ("put /a 1\ncompact 2 -y", "compacted revision 2"),
      ("put /app/a 1\nput /apple 1\nexport /app", "includes 1 key outside /app/"),
      ("member remove default", "only voting member"), ("snapshot status setup.etch", "not a snapshot"),
    ])
  func says(lines: String, expected: String) async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt, isTerminal: true)
    let outcome = await stage.run(lines)
    #expect((outcome.output + outcome.errors).contains(expected), "\(outcome.output)\(outcome.errors)")
    await stage.session.end()
  }

  @Test("member add asks before it costs the quorum", arguments: [("", true), ("--learner", false)])
  func quorum(flags: String, asks: Bool) async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 1))
    let stage = try Stage(on: cluster, lab: cluster, mode: .prompt, isTerminal: true)
    let outcome = await stage.run("put a 1\nmember add b http://b:2380 \(flags)")
    #expect(outcome.status == 0 && outcome.errors.contains("Add the member anyway?") == asks, "\(outcome.errors)")
    await stage.session.end()
  }
}
