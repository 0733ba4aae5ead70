import Diagnosis
import EmbeddedCluster
import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ClusterCommands
@testable import EtcdShell
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Commands that lose something ask at a prompt", .timeLimit(.minutes(2)))
struct QuestionTests {
  @Test(
    "The question names the loss, and nothing happens without a yes",
    arguments: [
      ("compaction 3", false, "All history before revision 3 will be permanently discarded. Compact? [y/N] "),
      (
        "auth enable", true,
        "Every client without a user will be locked out. You too will lose access until you run `login root`. "
          + "Enable authentication? [y/N] "
      ),
      (
        "bench put --total 5", true,
        "This test sends 5 requests to remote. It will slow down other clients and grow the database. Continue? [y/N] "
      ),
      (
        "check perf", true,
        "This test sends 9000 writes within 60 seconds to remote. It will slow down other clients "
          + "and grow the database. Continue? [y/N] "
      ),
      ("auth disable", true, "Any client will be able to read and write every key. Disable authentication? [y/N] "),
      ("user delete joe", true, "Clients that log in as joe will be locked out. Permanently delete the user? [y/N] "),
      ("connect 127.0.0.1:1", false, "The in-memory node and its 2 keys will be lost. Continue? [y/N] "),
    ])
  func questions(line: String, isRemote: Bool, question: String) async throws {
    let etcd = try EtcdNode.boot()
    for key in ["/a", "/b"] { _ = try await etcd.put(PutRequest(key, "1")) }
    if line == "auth enable" { _ = try await etcd.userAdd(.with { ($0.name, $0.options.noPassword) = ("root", true) }) }
    let person = SameAnswerPerson(answer: "n")
    let captured = CapturedSession(etcd, mode: .prompt, input: person, isRemote: isRemote)
    await #expect(throws: ExitAfterReport.self) { try await captured.session.run(lines: line) }
    #expect(person.questions == [question])
    #expect(
      captured.sink.output == ""
        && ["nothing was written\n", "still using the in-memory node\n"].contains(captured.sink.errors))
    #expect(try await etcd.currentRevision() == 3)
    #expect(try await etcd.range(.with { ($0.key, $0.revision) = ("/a".data, 2) }).count == 1)
    #expect(try await !etcd.authStatus(AuthStatusRequest()).enabled)
    await etcd.close()
  }

  @Test("A command that undo can't take back asks, unless it takes nothing away")
  func everyCommand() {
    let harmless: Set = [
      "lease grant", "lease keep-alive", "lock", "elect", "user add", "user grant-role", "role add",
      "role grant-permission", "member promote", "move-leader", "downgrade cancel",
    ]
    for command in CommandTable.standard.commands where command.effects.contains(.administers) && command.place != .lab
    {
      #expect(command.flags.contains { $0.name == "yes" } != harmless.contains(command.name), "\(command.name)")
    }
  }

  @Test("-y and scripts are not asked, nor is a load put on an embedded node, or a compaction that etcd refuses")
  func notAsked() async throws {
    let etcd = try EtcdNode.boot()
    let person = SameAnswerPerson(answer: "n")
    let prompt = CapturedSession(etcd, mode: .prompt, input: person)
    let script = CapturedSession(etcd, mode: .script, input: person)
    try await prompt.session.run(lines: "put a 1\nput a 2\ncompaction 2 -y\nbench put --total 5")
    await #expect(throws: ShellError.self) { try await prompt.session.run(lines: "compaction 99") }
    try await script.session.run(lines: "compaction 3")
    for captured in [prompt, script] { captured.session.console.flush() }
    #expect(prompt.sink.output.contains("compacted revision 2\n"))
    #expect(script.sink.output == "compacted revision 3\n")
    #expect(person.questions.isEmpty)
    await etcd.close()
  }

  @Test("Removing a member shows its state and the quorum that is left")
  func memberRemoval() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    let person = SameAnswerPerson(answer: "n")
    let captured = CapturedSession(cluster, lab: cluster, mode: .prompt, input: person)
    // Waits for the first election.
    _ = try await cluster.put(PutRequest("/a", "1"))
    let leader = try #require(cluster.quorum.leader)
    let follower = try #require(cluster.members.map(\.name).first { $0 != leader })
    for member in cluster.members {
      try await eventually { try await cluster.status(StatusRequest(), at: member.name).leader != 0 }
    }
    await #expect(throws: ExitAfterReport.self) { try await captured.session.run(lines: "member remove \(follower)") }
    #expect(
      person.questions == [
        "\(follower) is up and healthy; after the removal, quorum will require 2 of 2 members. Remove the member? [y/N] "
      ])
    #expect(try await cluster.memberList(MemberListRequest()).members.count == 3)
    await cluster.close()
  }

  @Test("A stopped member of an embedded cluster is listed once")
  func stoppedMember() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    // Waits for the first election.
    _ = try await cluster.put(PutRequest("/a", "1"))
    let leader = try #require(cluster.quorum.leader)
    let follower = try #require(cluster.members.map(\.name).first { $0 != leader })
    try await cluster.perform(.kill(follower))
    let seen = await Examiner(cluster, lab: cluster).examine()
    #expect(seen.probes.map(\.name).sorted() == ["node-1", "node-2", "node-3"])
    #expect(Diagnosis(seen).findings.map(\.text) == ["\(follower) is stopped"])
    #expect(Diagnosis(seen).findings.first?.commands == ["lab start \(follower)"])
    await cluster.close()
  }
}
