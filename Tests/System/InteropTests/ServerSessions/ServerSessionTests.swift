import Foundation
import TestSupport
import Testing

/// Runs sessions with etcdctl against etcd and etch, and compares the output.
@Suite(.needsEtcd35, .timeLimit(.minutes(5))) struct ServerSessionTests {
  @Test("The sessions run etcdctl more than 250 times") func size() {
    #expect(TerminalSession.all.reduce(0) { $0 + $1.invocations } > 250)
  }

  @Test("etcdctl 3.5 prints the same for both servers", arguments: TerminalSession.all)
  func etcdctl35(session: TerminalSession) async throws {
    try await compare(session, try #require(RealEtcd.program("etcdctl", .v35)))
  }

  /// The sessions in which the two releases of etcdctl make different requests.
  private static let of34 = TerminalSession.all.filter { session in
    ["auth.txt", "keys.txt", "leases.txt", "locks.txt", "members.txt", "transactions.txt", "watches.txt"]
      .contains(session.name)
  }

  @Test("etcdctl 3.4 prints the same for both servers", .needsEtcd34, arguments: of34)
  func etcdctl34(session: TerminalSession) async throws {
    try await compare(session, try #require(RealEtcd.program("etcdctl", .v34)))
  }

  private func compare(_ session: TerminalSession, _ etcdctl: String) async throws {
    let outcomes = try await concurrently([false, true]) { try await run(session, etcdctl, isOurs: $0) }
    let report = session.differences(
      ("etcd", outcomes[0]), ("etch", outcomes[1]),
      except: KnownDifference.ofServer)
    #expect(report.isEmpty, "\(report)")
  }

  private func run(
    _ session: TerminalSession, _ etcdctl: String, isOurs: Bool
  ) async throws -> [TerminalSession.Outcome] {
    var servers: [RealEtcd] = []
    for flags in session.servers { servers.append(try await .startTwin(isOurs ? .etch : RealEtcd.newest, flags)) }
    return try await session.run(on: .init(etcdctl: etcdctl, servers: servers))
  }
}
