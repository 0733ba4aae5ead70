import EtcdAPI
import Testing

@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Prompt text") struct PromptTextTests {
  private func prompt(
    _ leader: String?, _ reachable: Int, of count: Int, isColored: Bool = false
  ) -> String {
    final class OneQuorum: Lab {
      let quorum: LabQuorum
      init(_ quorum: LabQuorum) { self.quorum = quorum }
      var members: [LabMember] { [] }
      var faults: [LabAction] { [] }
      var timeline: [LabEvent] { [] }
      func perform(_ action: LabAction) async throws(EtcdError) {}
      func name(_ member: UInt64, _ name: String) {}
      func observe(_ observer: @escaping @Sendable (LabEvent) -> Void) {}
    }
    var node = Session.Node(etcd: StubEtcd(), name: "memory", kind: .memory)
    node.lab = OneQuorum(LabQuorum(leader: leader, voterCount: count, reachableCount: reachable))
    return PromptText(node: node, settings: Settings(), isColored: isColored).prompt.text
  }

  @Test("The prompt shows the leader and the members that are up, and marks trouble by words and colours")
  func cluster() {
    #expect(prompt("node-2", 5, of: 5) == "etch:node-2 5/5> ")
    #expect(prompt("node-2", 3, of: 5) == "etch:node-2 3/5> ")
    #expect(prompt(nil, 4, of: 5) == "etch:no leader 4/5> ")
    #expect(prompt(nil, 2, of: 5) == "etch:no quorum 2/5> ")
    #expect(prompt("node-2", 3, of: 5, isColored: true) == "\u{1b}[1;32metch:node-2\u{1b}[m \u{1b}[1;33m3/5\u{1b}[m> ")
    #expect(prompt(nil, 2, of: 5, isColored: true) == "\u{1b}[1;31metch:no quorum 2/5\u{1b}[m> ")
  }

  @Test("The prompt names a single node, or the remote ones")
  func single() {
    let node = Session.Node(etcd: StubEtcd(), name: "memory", kind: .memory)
    var settings = Settings()
    settings.isReadOnly = true
    #expect(PromptText(node: node, settings: settings, isColored: false).prompt.text == "etch:memory (read-only)> ")
    let remote = Session.Node(etcd: StubEtcd(), name: "10.0.0.1:2379", kind: .remote)
    var text = PromptText(node: remote, settings: Settings(), isColored: false)
    #expect(text.prompt.text == "10.0.0.1:2379> ")
    text.runningVoters = "2/3"
    #expect(text.prompt.text == "10.0.0.1:2379 2/3> ")
    text.failover = "node-c"
    #expect(text.prompt.text == "10.0.0.1:2379 2/3 via node-c> ")
    text.outage = "no quorum 1/3"
    #expect(text.prompt.text == "10.0.0.1:2379 no quorum 1/3> ")
  }
}
