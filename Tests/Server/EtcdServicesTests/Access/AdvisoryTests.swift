import EtcdAPI
import EtcdServer
import Foundation
import GRPCWire
import SwiftProtobuf
import TestSupport
import Testing

@testable import ServerTestSupport

/// Each security advisory that etcd has published since 2020, as a test of etch. See also ``ServerAdvisoryTests``.
///
/// These can't concern etch:
///
/// - GHSA-2xhq-gv6c-p224, GHSA-h8g9-6gvh-5mrc, GHSA-j86v-2vjr-fg8f, GHSA-wr2v-9rpq-c35q: etch has no `etcd gateway`.
/// - GHSA-9gp7-6833-wv89: a server of etch doesn't use a discovery service.
/// - GHSA-4993-m7g5-r9hh: etcd has no minimum length of passwords either, and advises strong ones.
/// - CVE-2022-34038: disputed. It is about the sizes that etcd's own code passes to a buffer.
///
/// These are tested beside the code that they concern:
///
/// - CVE-2023-44487 and GHSA-hrxh-6v49-42gf (streams that are reset at once, floods of frames), CVE-2023-45288 (endless
///   headers): `LimitsTests` and `HostileClientTests`.
/// - GHSA-6vch-q96h-7gc3 (unfinished TLS handshakes): `ServerTLSTests`.
/// - GHSA-m332-53r6-2w93 (distant entries in the log): `LogHistoryTests`.
@Suite(.timeLimit(.minutes(1))) struct AdvisoryTests {
  /// A server where alice may read and write `a/…`, and writer may only write it.
  private struct Guarded {
    let served: ServedNode
    let peer: RawPeer

    init(_ configuration: NodeConfiguration = .inMemory) async throws {
      var configuration = configuration
      configuration.bcryptCost = 4
      served = try await .start(configuration)
      let node = served.node
      for (lease, key) in [(7, "a/1"), (8, "b/1")] as [(Int64, String)] {
        _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (lease, 600) })
        _ = try await node.put(PutRequest(key, "secret", lease: lease))
      }
      for (user, type) in [("root", nil), ("alice", .readwrite), ("writer", .write)]
        as [(String, AuthPermission.TypeEnum?)]
      {
        _ = try await node.userAdd(.with { ($0.name, $0.password) = (user, "\(user)'s password") })
        _ = try await node.roleAdd(.with { $0.name = user })
        _ = try await node.userGrantRole(.with { ($0.user, $0.role) = (user, user) })
        guard let type else { continue }
        _ = try await node.roleGrantPermission(
          .with {
            $0.name = user
            $0.perm.permType = type
            ($0.perm.key, $0.perm.rangeEnd) = ("a/".data, "a0".data)
          })
      }
      _ = try await node.authEnable(AuthEnableRequest())
      peer = try await .connect(served.address)
    }

    /// The metadata of a user who has logged in.
    func login(_ user: String) async throws -> [(String, String)] {
      let answer = await peer.ask(RPCs.authenticate, .with { ($0.name, $0.password) = (user, "\(user)'s password") })
      let token = try #require(answer.firstMatch(of: /token: "([^"]+)"/), "\(answer)").output.1
      return [("token", String(token))]
    }

    func stop() async throws { try await served.stop() }
  }

  private static let denied = "permissionDenied: etcdserver: permission denied"

  @Test("GHSA-q8m4-xhhv-38mg, CVE-2026-33413: members, alarms, leases and compaction are closed to anonymous callers")
  func openCalls() async throws {
    let guarded = try await Guarded()
    func expect<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, isOpenToUsers: Bool, _ request: Request
    ) async throws {
      #expect(await guarded.peer.ask(rpc, request) == "invalidArgument: etcdserver: user name is empty", "\(rpc.path)")
      let answer = await guarded.peer.ask(rpc, request, metadata: try await guarded.login("alice"))
      #expect((answer == Self.denied) != isOpenToUsers, "\(rpc.path): \(answer)")
    }
    try await expect(RPCs.memberList, isOpenToUsers: true, .init())
    try await expect(RPCs.alarm, isOpenToUsers: true, .with { $0.action = .get })
    try await expect(RPCs.alarm, isOpenToUsers: false, .with { ($0.action, $0.alarm) = (.activate, .nospace) })
    try await expect(RPCs.leaseGrant, isOpenToUsers: true, .with { $0.ttl = 60 })
    try await expect(RPCs.leaseRevoke, isOpenToUsers: false, .with { $0.id = 8 })
    try await expect(RPCs.leaseLeases, isOpenToUsers: false, .init())
    try await expect(RPCs.compact, isOpenToUsers: false, .with { $0.revision = 2 })
    try await guarded.stop()
  }

  @Test("GHSA-rfx7-8w68-q57q, CVE-2026-33343: permissions apply to nested transactions")
  func nestedTransactions() async throws {
    let guarded = try await Guarded()
    let alice = try await guarded.login("alice")
    for operation in [RequestOp.range("b/1"), .put("b/1"), .delete("b/1")] {
      var transaction = TxnRequest([operation])
      for _ in 0..<3 {
        #expect(await guarded.peer.ask(RPCs.txn, transaction, metadata: alice) == Self.denied)
        // The branch that isn't taken counts, too.
        transaction = TxnRequest([.range("a/1")], else: [.txn(transaction)])
      }
    }
    try await guarded.stop()
  }

  @Test("GHSA-x35m-3gp4-4fh5, CVE-2026-44283: a put in a transaction needs permission for the old value and the lease")
  func putsInTransactions() async throws {
    let guarded = try await Guarded()
    let writer = try await guarded.login("writer")
    var reading = PutRequest("a/1")
    reading.prevKv = true
    for request in [reading, PutRequest("a/1", lease: 8)] {
      let operation = RequestOp.with { $0.requestPut = request }
      for transaction in [TxnRequest([operation]), TxnRequest([.txn(TxnRequest([operation]))])] {
        #expect(await guarded.peer.ask(RPCs.txn, transaction, metadata: writer) == Self.denied)
      }
    }
    #expect(await guarded.peer.ask(RPCs.txn, TxnRequest([.put("a/1")]), metadata: writer).contains("succeeded: true"))
    try await guarded.stop()
  }

  @Test("GHSA-xg4h-6gfc-h4m8, CVE-2026-73499: a watch without an end needs permission for all later keys")
  func openWatches() async throws {
    let guarded = try await Guarded()
    let alice = try await guarded.login("alice")
    for (end, isAllowed) in [(Data(), true), ("a/2".data, true), (Data([0]), false), ("b".data, false)] {
      let stream = try await RawStream.open(RPCs.watch, on: guarded.peer, metadata: alice)
      try await stream.send(.with { ($0.createRequest.key, $0.createRequest.rangeEnd) = ("a/1".data, end) })
      let response = try #require(try await stream.next())
      #expect(response.canceled != isAllowed, "\(Array(end))")
      if !isAllowed { #expect(response.cancelReason.contains("permission denied")) }
    }
    try await guarded.stop()
  }

  @Test("GHSA-3p4g-rcw5-8298, CVE-2023-32082: a lease's keys are listed only to those who may read them")
  func keysOfLeases() async throws {
    let guarded = try await Guarded()
    let alice = try await guarded.login("alice")
    func keys(_ lease: Int64) async -> String {
      await guarded.peer.ask(RPCs.leaseTimeToLive, .with { ($0.id, $0.keys) = (lease, true) }, metadata: alice)
    }
    #expect(await keys(7).contains(#"keys: "a/1""#))
    #expect(await keys(8) == Self.denied)
    try await guarded.stop()
  }

  @Test("GHSA-528j-9r78-wffx: the data folder has no password in clear text")
  func storedPasswords() async throws {
    let folder = TemporaryFolder()
    let guarded = try await Guarded(NodeConfiguration(.folder(folder.file("data"))))
    _ = try await guarded.login("alice")
    _ = try await guarded.served.node.userChangePassword(
      .with { ($0.name, $0.password) = ("alice", "alice's new password") })
    _ = try await guarded.served.node.userAdd(
      .with { ($0.name, $0.password, $0.options.noPassword) = ("robot", "an unused password", true) })
    _ = try await guarded.served.node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
    try await guarded.stop()
    let contents = try FileManager.default.subpathsOfDirectory(atPath: folder.path).compactMap {
      FileManager.default.contents(atPath: folder.file($0))
    }
    #expect(contents.contains { $0.range(of: "alice".data) != nil })
    for content in contents { #expect(content.range(of: "password".data) == nil) }
  }

  @Test("GHSA-vjg6-93fv-qv64: the log tells a login without a password from one with a wrong password")
  func loggedLogins() async throws {
    let log = LogLines()
    var configuration = NodeConfiguration.inMemory
    configuration.logger = log.logger
    let guarded = try await Guarded(configuration)
    _ = try await guarded.served.node.userAdd(
      .with {
        $0.name = "robot"
        $0.options.noPassword = true
      })
    for user in ["robot", "alice"] {
      _ = await guarded.peer.ask(RPCs.authenticate, .with { ($0.name, $0.password) = (user, "x") })
    }
    let lines = log.lines.filter { $0.contains("invalid authentication was requested") }
    try #require(lines.count == 2)
    #expect(lines[0].contains(EtcdError.passwordForNoPasswordUser.message) && lines[0].hasSuffix("user=robot"))
    #expect(lines[1].contains(EtcdError.authFailed.message) && lines[1].hasSuffix("user=alice"))
    try await guarded.stop()
  }

  @Test("CVE-2021-28235: there are no debug pages with the content of requests")
  func debugPages() async throws {
    let served = try await ServedNode.start()
    for path in ["/debug/requests", "/debug/events", "/debug/vars", "/debug/pprof/heap"] {
      #expect(try await HTTPClient.request("GET", path, to: served.port).status == 404)
    }
    try await served.stop()
  }

  @Test("CVE-2026-33186: a path without its first slash names no method, so that no check is skipped")
  func incompletePath() async throws {
    let guarded = try await Guarded()
    let answer = await guarded.peer.ask(
      String(RPCs.put.path.dropFirst()), bytes: try PutRequest("b/1").serializedBytes())
    #expect(answer.contains("malformed method name"), "\(answer)")
    try await guarded.stop()
  }

  @Test("CVE-2025-30204: a token of nothing but periods is refused quickly")
  func periods() async throws {
    let guarded = try await Guarded()
    let token = String(repeating: ".", count: 15_000)
    let answer = await guarded.peer.ask(RPCs.range, RangeRequest("a/1"), metadata: [("token", token)])
    #expect(answer == "unauthenticated: etcdserver: invalid auth token")
    try await guarded.stop()
  }
}
