import EmbeddedCluster
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

/// Runs the examples from the help.
@Suite(.timeLimit(.minutes(5))) struct CommandTableExampleTests {
  /// Commands that need a lease, peers or a downgrade that a fresh node doesn't have. etcd refuses them.
  static let needingOthers = [
    "lease revoke", "lease keep-alive", "member add", "member replace", "member restart", "downgrade validate",
    "downgrade enable", "downgrade cancel",
  ]
  /// Commands that need the member `node-b`.
  static let needingMember = ["member remove", "member update", "member promote", "move-leader"]

  @Test("The examples of lab commands run on a cluster")
  func runInLab() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    let captured = CapturedSession(cluster, lab: cluster)
    for command in CommandTable.standard.commands where command.place == .lab {
      let before = captured.sink.output
      for example in command.examples {
        try await captured.session.run(lines: example, rule: captured.session.systemLineRule)
      }
      captured.session.console.flush()
      #expect(captured.sink.output != before, "\(command.name)")
      for member in cluster.members where member.condition != .up {
        try await cluster.perform(member.condition == .paused ? .resume(member.name) : .start(member.name))
      }
    }
    await captured.session.end()
  }

  @Test("Every command has an example") func present() {
    for command in CommandTable.standard.commands {
      #expect(!command.examples.isEmpty, "\(command.name)")
    }
  }

  @Test(
    "A command's examples run in order on a fresh node",
    arguments: CommandTable.standard.commands.filter { !Command.testedElsewhere.contains($0.name) && $0.place != .lab }
      .map(\.name))
  func run(name: String) async throws {
    let command = try #require(CommandTable.standard[name])
    let folder = TemporaryFolder()
    let script =
      command.examples.joined(separator: "\n").replacing("backup.", with: folder.file("backup."))
      .replacing("restored.etcd", with: folder.file("restored.etcd")) + "\n"
    let (status, output, errors) = try await runScript(script)
    if Self.needingOthers.contains(name) {
      #expect(status != 0 && status != ExitStatus.badArguments, "\(script)\(errors)")
    } else if Self.needingMember.contains(name) {
      #expect(status != 0 && errors.contains("does not match any member's name"), "\(script)\(errors)")
    } else {
      #expect(status == 0, "\(script)\(output)\(errors)")
    }
  }
}
