import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("await", .timeLimit(.minutes(5)))
struct AwaitTests {
  @Test("`await` doesn't exit as for a timeout if a compaction may hide the change")
  func awaitCompacted() async throws {
    let captured = CapturedSession(try EtcdNode.boot())
    #expect(await captured.start("put /a 1\nput /a 2\ncompaction 3\nawait /a --rev 2 --timeout 1m").value == 1)
  }

  @Test("`await` says \"no change\" only if it could have seen one", arguments: [false, true])
  func awaitTimeout(isFrozen: Bool) async throws {
    let server = try await RealEtcd.start(.etch)
    let etcd = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    let captured = CapturedSession(etcd, isTerminal: true, isRemote: true)
    let script = captured.start("await /a --timeout 4s")
    try await eventually { captured.sink.errors.contains("waiting for a change of /a") }
    _ = try await RemoteEtcd(.init(endpoints: [server.clientURL])).put(PutRequest("/other", "1"))
    if isFrozen { server.freeze() }
    defer { server.kill() }
    #expect(await script.cancellableValue == (isFrozen ? 1 : 5))
    #expect(captured.sink.errors.contains(isFrozen ? "cannot tell whether /a changed" : "no change of /a within 4s"))
  }
}
