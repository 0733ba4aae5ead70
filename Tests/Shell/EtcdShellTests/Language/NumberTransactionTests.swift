import EtcdAPI
import EtcdServer
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Numbers in a one-line transaction", .timeLimit(.minutes(5)))
struct NumberTransactionTests {
  @Test(arguments: [
    ("number(/n) < 10", true), ("number(/n) >= 5.0", true), ("number(/n) > 10", false), ("number(/none) < 1", false),
    ("number(/n) = 05 and value(/a) = one", true), ("number(/n) <= 5 and version(/a) = 0", false),
    ("value(/n) < 6", true),
  ])
  func branch(condition: String, holds: Bool) async throws {
    for writes in [WriteMode.direct, .atomic] {
      let result = try await ScriptCase("put /n 5\ntxn if \(condition) then put /b 1 else put /c 1") {
        $0.writes = writes
      }
      #expect(
        result.output == (holds ? "SUCCESS" : "FAILURE") && result.changes == [holds ? "/b=1" : "/c=1"], "\(result)")
    }
  }

  @Test(arguments: [
    ("value(/n) < 10", "use `number(KEY)`"), ("number(/a) < 1", "needs a number"), ("count(/t/) > 1", "only `assert`"),
  ])
  func refused(condition: String, message: String) async throws {
    try await ScriptCase("txn if \(condition) then put /b 1 else put /c 1").expectRefusal(message)
  }

  @Test func failureNamesTheNumber() async throws {
    try await ScriptCase("txn if number(/n) > 10 then put /b 1 else fail").expectRefusal("number(/n) is 5")
  }

  @Test func etcdctlFormComparesBytes() async throws {
    #expect(try await ScriptCase("txn <<E\nvalue(\"/n\") > \"10\"\n\nput /b 1\n\nE").changes == ["/b=1"])
  }

  @Test func changeAfterTheRead() async throws {
    let node = try EtcdNode.boot()
    _ = try await node.put(PutRequest("/n", "5"))
    let stage = try Stage(on: RacingEtcd(base: node))
    #expect(await stage.run("txn if number(/n) < 10 then put /n 10").output == "FAILURE\n")
    #expect(await stage.run("assert value(/n) = 11").status == 0)
    await stage.session.end()
  }

  /// Another client writes just before the first transaction.
  private final class RacingEtcd: EtcdWrapper {
    let base: any Etcd
    private let hasWritten = Atomic(false)

    init(base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    )
      async throws(EtcdError) -> Response
    {
      if let txn = request as? TxnRequest, txn.mayWrite, !hasWritten.exchange(true, ordering: .relaxed) {
        _ = try await base.put(PutRequest("/n", "11"))
      }
      return try await base.call(rpc, request, at: endpoint)
    }
  }
}
