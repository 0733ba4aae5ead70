import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

/// Compares the requests that etcd and etch accept while an alarm is raised.
@Suite(.timeLimit(.minutes(5))) struct AlarmTests {
  @Test("A full database accepts deletions")
  func makingRoom() async throws {
    var configuration = NodeConfiguration.inMemory
    configuration.quotaBackendBytes = 1
    let node = try EtcdNode.boot(configuration)
    await #expect(throws: EtcdError.self) { try await node.put(PutRequest("a", "1")) }
    // etcd 3.5.1 refuses this, too. Later releases don't.
    _ = try await node.txn(TxnRequest([.delete("b")]))
    _ = try await node.deleteRange(DeleteRangeRequest("a"))
    await node.close()
  }
}
