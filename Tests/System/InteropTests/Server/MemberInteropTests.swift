import EtcdAPI
import EtcdState
import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import EtcdServerTests

@Suite(.timeLimit(.minutes(3))) struct MemberInteropTests {
  private let helpers = MemberTests()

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
    #expect(try await helpers.keys(of: node) == (10..<40).map { "k\($0)" })
    let alone = try await helpers.members(of: node)
    #expect(alone.map(\.name) == ["node-b"])
    #expect(alone[0].peerUrls == [cluster[1].peerURL])
    await node.close()

    configuration.forcesNewCluster = false
    let again = try EtcdNode.boot(configuration)
    #expect(try await helpers.members(of: again) == alone)
    #expect(try await helpers.keys(of: again).count == 30)
    await again.close()
  }
}
