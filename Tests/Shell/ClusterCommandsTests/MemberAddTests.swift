import EmbeddedCluster
import EtcdAPI
import EtcdServer
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("Adding members one after another", .timeLimit(.minutes(5)))
struct MemberAddTests {
  /// Refuses the first requests, as etcd does until a new member has started, and for five seconds after that.
  private final class SettlingCluster: Etcd {
    let refusals = Mutex(2)
    var endpoints: [String] { ["stub"] }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let isRefused = refusals.withLock { left in
        left -= 1
        return left >= 0
      }
      if isRefused { throw refusals.withLock { $0 } == 1 ? EtcdError.memberNotEnoughStarted : .unhealthy }
      return Response()
    }

    func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream { throw .stopped }
    func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
      throw .stopped
    }
    func snapshot(
      _ request: SnapshotRequest, at endpoint: String
    ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> { throw .stopped }
    func close() async {}
  }

  private let line = Statement(words: ["member", "add", "n", "--peer-urls", "http://10.0.0.1:2380"].map { Word($0) })

  @Test("The shell waits until the cluster accepts another member, and prints that it waits")
  func waits() async throws {
    let captured = CapturedSession(SettlingCluster())
    try await captured.session.run(line)
    captured.session.console.flush()
    #expect(captured.sink.output.contains("ETCD_NAME=\"n\"\n"))
    #expect(
      captured.sink.errors.hasPrefix(
        """
        waiting until the previously added members have started
        waiting until every member has been connected for five seconds, as etcd requires

        """))
  }

  @Test("Under the name etcdctl, it doesn't wait")
  func refuses() async throws {
    let captured = CapturedSession(SettlingCluster(), program: .etcdctl)
    let error = await #expect(throws: EtcdError.self) { try await captured.session.run(line) }
    #expect(error?.message == EtcdError.memberNotEnoughStarted.message)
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
