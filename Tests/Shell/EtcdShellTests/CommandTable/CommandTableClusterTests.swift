import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import TestSupport
import Testing

@testable import Connections
@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport
@testable import SystemShell

@Suite("Every command stays on the cluster that was meant", .timeLimit(.minutes(10)))
struct CommandTableClusterTests {
  /// - Returns: the error's message, and the requests that were sent.
  private func enter(_ line: String, on stage: Stage) async throws -> (error: String?, requests: [String]) {
    var message: String?
    do {
      try await PromptInterpreter(session: stage.session).run(typed: line)
    } catch {
      message = ShellError(any: error).message
    }
    return (message, await stage.run("").requests)
  }

  @Test(
    "A pasted line with a second client doesn't run at all",
    arguments: [
      "| xargs -n1 etcdctl del", "| cat | etcdctl put k", "| xargs -I{} sh -c 'etcdctl del {}'", "| xargs /bin/etcdctl",
      "| while read k; do sudo ETCDCTL_API=3 etcdctl del $k; done", "> out && etch del k", "| etch",
      "| xargs etcdctl --endpoints 127.0.0.1:1 del",
    ])
  func pastedPipeline(rest: String) async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: .prompt)
    // Nothing can follow a line that runs in the background, reads further lines or takes its words literally.
    let commands = CommandTable.standard.commands.filter { $0.needsNode && $0.syntax == .usual && $0.name != "lock" }
    for command in TestTier.sample(commands, every: 4, for: rest) {
      let line = try #require(command.examples.first { command.isRun(by: $0) }).replacing(/\s*&$/, with: "")
      let (error, requests) = try await enter("etcdctl \(line) \(rest)", on: stage)
      #expect(error?.contains("more than once") == true && requests == [], "\(line): \(error ?? "")")
    }
    await stage.session.end()
  }

  @Test(
    "No other way to a second client is taken either",
    arguments: [
      "etcdctl lock job etcdctl del k", "etcdctl watch k -- sh -c 'etcdctl del k'",
      "etcdctl put a 1 && etcdctl get a | xargs etcdctl del", "get --prefix / --keys-only | xargs etcdctl del",
    ])
  func otherPrograms(line: String) async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: .prompt)
    let (error, requests) = try await enter(line, on: stage)
    #expect(error?.contains(/more than once|would not connect/) == true && requests == [], "\(error ?? "")")
    await stage.session.end()
  }

  @Test(arguments: [
    "grep etch", "grep -c 'etcdctl'", "tee /tmp/etch/out", "cat > etch.out", "fetch keys", "sed s/etch/x/",
  ])
  func mentionIsNoClient(text: String) {
    #expect(ExternalProgram(line: SystemLine(text), readsOutput: true).clientCalls(.standard).isEmpty)
  }

  @Test("The credentials in one host's configuration are not sent to the next host")
  func configuredCredentials() async throws {
    let folder = TemporaryFolder()
    let file = try folder.write("ETCDCTL_ENDPOINTS=http://127.0.0.1:1\nETCDCTL_USER=root:secret\n", to: "etcd.env")
    chmod(file, 0o600)
    var connection = Connection()
    try connection.setLocalSource(file)
    try await connection.readLocalConfiguration(reportingTo: CapturedSession(try EtcdNode.boot()).session.console)
    try #require(connection.password == "secret")
    var typed = connection
    typed.setUser("joe:typed")
    try connection.setSSHDestination("b")
    try typed.setSSHDestination("b")
    #expect(connection.user == nil && connection.password == nil)
    #expect(typed.password == "typed")
  }

  private func kubeadmCluster(through host: String, authority: UInt8) -> ClusterIdentity {
    var identity = ClusterIdentity(
      addresses: ["127.0.0.1:2379"], sshHost: host, configuration: "--local", authorities: [[authority]])
    var list = MemberListResponse()
    list.header.clusterID = 7
    list.members = (1...3).map { number in
      var member = Member()
      member.name = "cp\(number)"
      member.clientUrls = ["https://10.0.0.\(number):2379"]
      member.peerUrls = ["https://10.0.0.\(number):2380"]
      return member
    }
    identity.add(list)
    return identity
  }

  @Test("Clusters with equal IDs and addresses are told apart by their CAs")
  func authorities() {
    let prod = kubeadmCluster(through: "cp1", authority: 1)
    #expect(prod.mayBe(kubeadmCluster(through: "cp2", authority: 1)))
    #expect(!prod.mayBe(kubeadmCluster(through: "staging", authority: 2)))
  }

  @Test(
    "An unused context is recognised if its host is a member's machine",
    arguments: [
      ("cp1", "cp2", true), ("cp1.example.com", "10.0.0.3", true), ("10.0.0.1", "cp2", true), ("cp4", "cp2", false),
      ("10.0.0.4", "cp2", false), ("cp1", "staging", false),
    ])
  func unusedContext(contextHost: String, sessionHost: String, isSame: Bool) {
    let context = ClusterIdentity(addresses: ["127.0.0.1:2379"], sshHost: contextHost, configuration: "--local")
    #expect(context.mayBe(kubeadmCluster(through: sessionHost, authority: 1)) == isSame)
  }
}
