import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Leases in an import", .timeLimit(.minutes(5)))
struct ImportLeaseTests {
  private static let lease: Int64 = 0x7744_a2e5_7d1c_4044
  private static let grant = #"{"lease":"7744a2e57d1c4044","ttl":3660}"# + "\n"
  private let folder = TemporaryFolder()

  /// Records as `export` writes them: `count` permanent keys, and then /k/lock, which has a lease.
  private func records(count: Int = 1) -> String {
    let revisions = #""create_revision":2,"mod_revision":2,"version":1"#
    return (0..<count).map { #"{"key":"/k/\#($0)","value":"1",\#(revisions)}"# + "\n" }.joined()
      + #"{"key":"/k/lock","value":"1",\#(revisions),"lease":"7744a2e57d1c4044"}"# + "\n"
  }

  private func lock(on etcd: any Etcd) async throws -> KeyValue? {
    try await etcd.range(RangeRequest(KeyRange(key: "/k/lock".data))).kvs.first
  }

  @Test("A key whose lease can't be granted again becomes permanent only with --yes", arguments: ["", "/k --prune"])
  func leaseWithoutTTL(flags: String) async throws {
    let line = "import \(try folder.write(records(count: 2500), to: "f")) \(flags)"
    let etcd = try EtcdNode.boot()
    let error = await #expect(throws: ShellError.self) { try await CapturedSession(etcd).run(line) }
    #expect(error?.message == "these keys would never expire: /k/lock" && etcd.revision == 1)

    let skipped = try await CapturedSession(etcd).run(line + " --allow-incomplete")
    #expect(skipped.output.hasPrefix("2500 keys: 2500 new, 0 changed, 0 unchanged"))
    #expect(skipped.errors.contains("skipped 1 key whose lease has ended: /k/lock\n"))
    try await CapturedSession(etcd).run(line + " --exclude lock")
    #expect(try await lock(on: etcd) == nil)

    for consent in ["--yes", "--yes --allow-incomplete"] {
      try await CapturedSession(etcd).run("del /k/lock\n\(line) \(consent)")
      #expect(try await lock(on: etcd)?.lease == 0)
    }
  }

  @Test("The prompt asks before such a key becomes permanent")
  func question() async throws {
    let prompt = try await AnsweredPrompt()
    let shown = try await prompt.type("import \(try folder.write(records(), to: "f"))", answering: "y")
    #expect(shown.contains("will never expire, because their lease has ended: /k/lock"))
    #expect(try await lock(on: prompt.etcd)?.lease == 0)
  }

  @Test("A lease that ends during the import is granted again", arguments: [grant, ""], ["", "/k --prune"])
  func leaseEndsMeanwhile(grant: String, flags: String) async throws {
    let node = try EtcdNode.boot()
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (Self.lease, 3660) })
    let hasRevoked = Mutex(false)
    let etcd = FarEtcd(node) { request, _ in
      guard let txn = request as? TxnRequest, txn.success.contains(where: { $0.requestPut.lease != 0 }),
        !hasRevoked.withLock({ exchange(&$0, with: true) })
      else { return }
      _ = try await node.leaseRevoke(.with { $0.id = Self.lease })
    }
    try await CapturedSession(etcd).run("import \(try folder.write(grant + records(count: 300), to: "f")) \(flags)")
    #expect(hasRevoked.withLock { $0 })
    #expect(try await RestoredKey.all(on: node).count == 301)
    #expect(try await lock(on: node)?.lease == Self.lease)
    #expect(try await node.grantedTTLs(ofLeases: [Self.lease]) == [Self.lease: 3660])
  }

  @Test("A grant that arrives twice is no error")
  func repeatedGrant() async throws {
    let node = try EtcdNode.boot()
    let etcd = FarEtcd(node) { request, _ in
      if let grant = request as? LeaseGrantRequest { _ = try await node.leaseGrant(grant) }
    }
    try await CapturedSession(etcd).run("import \(try folder.write(Self.grant + records(), to: "f"))")
    #expect(try await lock(on: node)?.lease == Self.lease)
  }

  @Test("kine gets the TTL in the place of the lease, and never an ID")
  func kine() async throws {
    let server = EmptyKine(base: try EtcdNode.boot())
    let shell = CapturedSession(KineAdapter(server) { _ async throws(EtcdError) in throw .cancelled })
    await #expect(throws: ShellError.self) { try await shell.run("import \(try folder.write(records(), to: "f"))") }
    try await shell.run("import \(try folder.write(Self.grant + records(), to: "f"))")
    #expect(server.leases.withLock { $0 } == [0, 3660])
  }

  /// Identifies itself as kine, finds no keys, and records the lease of each put.
  private final class EmptyKine: EtcdWrapper {
    let base: any Etcd
    let leases = Mutex<[Int64]>([])

    init(base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      switch request {
      case is MemberListRequest:
        return MemberListResponse.with { $0.members = [.with { $0.name = "kine" }] } as! Response
      case is RangeRequest: return RangeResponse.with { $0.header.revision = 1 } as! Response
      case let txn as TxnRequest where txn.success.count == 1 && !txn.success[0].requestPut.key.isEmpty:
        leases.withLock { $0.append(txn.success[0].requestPut.lease) }
        return TxnResponse.with { $0.succeeded = true } as! Response
      default: throw EtcdError(.invalidArgument, "etcdserver: unsupported operations in txn request")
      }
    }
  }
}
