import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import Connections
@testable import EtcdShell
@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTerminal
@testable import ShellTestSupport

@Suite("The prompt reports changes of a real cluster", .timeLimit(.minutes(5)))
struct ClusterMonitorTests {
  /// A session with a monitor, and the notices that it printed.
  private final class Watched: Sendable {
    let session: Session
    let sink = CapturedSession.Sink()
    private let polls: AsyncStream<Void>
    private let monitor: Task<Void, Never>

    init(_ endpoints: [String], caFile: String? = nil, pause: Duration = .milliseconds(100)) throws {
      var connection = Connection()
      connection.endpoints = endpoints
      connection.caFile = caFile
      let console = Console(sink: sink)
      let session = Session(
        node: try connection.open(console), console: console, input: CapturedSession.NoInput(), mode: .script,
        table: .standard,
        connection: connection
      ) { try $0.open(console) }
      self.session = session
      let (polls, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(0))
      self.polls = polls
      monitor = Task {
        await ClusterMonitor(
          session: session, announce: console.writeErrorLine, observed: { _, _ in continuation.yield() }, pause: pause,
          pollsPerConnection: 1
        ).run()
      }
    }

    deinit { monitor.cancel() }

    /// Waits for the poll in progress, and for the next one.
    func awaitFullPoll() async { for await _ in polls.prefix(2) {} }

    /// Waits for a notice after the one that was awaited last.
    func isTold(_ text: String, after last: String = "") async throws {
      try await eventually(every: .milliseconds(20), orElse: "no notice has \"\(text)\":\n\(sink.errors)") {
        let told = sink.errors
        let start = told.range(of: last, options: .backwards)?.upperBound ?? told.startIndex
        return told[start...].contains(text)
      }
    }

    /// Waits for the part of the prompt that tells why nothing can be written.
    func isShown(_ outage: String?) async throws {
      try await eventually(orElse: "the prompt shows \(session.outage ?? "no outage")") { session.outage == outage }
    }

    func run(_ line: String) async throws {
      try await session.run(lines: line)
    }
  }

  @Test("The prompt reports a new leader, a lost quorum, and members that return", .needsEtcd35)
  func quorum() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let watched = try Watched(members.map(\.clientURL))
    try await watched.run("put a 1")
    let leader = try #require(await watched.session.etcd.leader())
    let list = try await watched.session.etcd.memberList(MemberListRequest()).members
    let name = try #require(list.first { $0.id == leader }).name
    let first = try #require(members.first { $0.name == name })
    let others = members.filter { $0.name != name }

    first.kill()
    try await watched.isTold(": connection refused")
    try await eventually { watched.session.runningVoters == "2/3" }
    // With or without a phase without a leader, depending on when the monitor polls.
    try await watched.isTold("(term ")
    others[0].kill()
    try await watched.isTold("* there is no leader: writes are blocked", after: "(term ")
    try await watched.isShown("no quorum 1/3")
    others[1].kill()
    try await watched.isShown("no answer")
    try others[1].spawn()
    try first.spawn()
    try others[0].spawn()
    try await watched.isTold("is the leader: writes are accepted again (term ", after: "no leader")
    try await watched.isTold(" is responding again after ")
    try await watched.isShown(nil)
    try await eventually { watched.session.runningVoters == nil }
    try await watched.run("put a 2")
    await watched.session.end()
  }

  @Test("With one endpoint, the prompt reports the other members, too", .needsEtcd35)
  func oneEndpoint() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let watched = try Watched([members[0].clientURL])
    members[2].kill()
    try await watched.isTold("* \(members[2].name) is down: connection refused")
    await watched.session.end()
  }

  @Test("An outage during a rolling restart is announced only if it outlasts the restart", .needsEtcd35)
  func rollingRestart() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let watched = try Watched([etcd.clientURL])
    let restart = Task { try await watched.run("member restart") }
    defer { restart.cancel() }
    try await watched.isTold("restart \(etcd.name) on ")
    etcd.kill()
    await watched.awaitFullPoll()
    let notice = "\(etcd.clientURL) is not responding"
    #expect(!watched.sink.errors.contains("\(notice): connection refused"))
    restart.cancel()
    _ = await restart.result
    try await watched.isTold(notice)
    await watched.session.end()
  }

  @Test("The prompt reports a full database, and `fix nospace` makes room in it", .needsEtcd35)
  func full() async throws {
    let etcd = try await RealEtcd.start(.v35, .init(arguments: ["--quota-backend-bytes", "100000"]))
    let watched = try Watched([etcd.clientURL])
    let value = String(repeating: "x", count: 20_000)
    await #expect(throws: EtcdError.self) { for _ in 0..<500 { try await watched.run("put fill \(value)") } }
    try await watched.isTold("* a database is full (alarm NOSPACE)")
    try await watched.run("fix nospace")
    try await watched.isTold("* the NOSPACE alarm was cleared")
    try await watched.run("put a 1")
    await watched.session.end()
  }

  @Test("The prompt reports a certificate that expires while the connection stays open", .needsEtcd35)
  func certificate() async throws {
    let certificates = TestCertificates.shared
    let folder = TemporaryFolder()
    let pair = TestCertificates.Pair(certificate: folder.file("server.pem"), key: folder.file("server.key"))
    try pair.replace(with: certificates.server)
    let etcd = try await RealEtcd.start(.v35, .init(server: pair))
    let watched = try Watched([etcd.clientURL], caFile: certificates.authority.certificate)
    try await watched.run("put a 1")
    try pair.replace(with: certificates.expired)
    try await watched.isTold("expired on 2021-01-01\n  remedy: renew 'expired'")
    try await watched.run("put a 2")
    try pair.replace(with: certificates.server)
    try await watched.isTold("* new connections are possible again")
    await watched.session.end()
  }
}
