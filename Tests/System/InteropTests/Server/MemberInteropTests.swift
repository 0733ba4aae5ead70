import EtcdAPI
import EtcdState
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3))) struct MemberInteropTests {
  @Test(
    "With --force-new-cluster, one member of an etcd cluster continues alone, with all acknowledged writes",
    .needsEtcd35)
  func forcedAlone() async throws {
    let cluster = try await RealEtcd.startCluster(of: 2)
    for number in 0..<30 { #expect(try await cluster[0].etcdctl("put", "k\(10 + number)", "v").status == 0) }
    // A linearizable read succeeds once the member has caught up.
    #expect(try await cluster[1].etcdctl("get", "k39").text == "k39\nv\n")
    for member in cluster { member.stop() }

    var configuration = NodeConfiguration(.folder(cluster[1].dataDirectory))
    #expect { try EtcdNode.boot(configuration) } throws: { error in
      (error as? EtcdError)?.message.contains("a cluster of several members") == true
    }
    configuration.forcesNewCluster = true
    let node = try EtcdNode.boot(configuration)
    #expect(try await node.allKeys() == (10..<40).map { "k\($0)" })
    let alone = try await node.listedMembers()
    #expect(alone.map(\.name) == ["node-b"])
    #expect(alone[0].peerUrls == [cluster[1].peerURL])
    await node.close()

    configuration.forcesNewCluster = false
    let again = try EtcdNode.boot(configuration)
    #expect(try await again.listedMembers() == alone)
    #expect(try await again.allKeys().count == 30)
    await again.close()
  }
}
