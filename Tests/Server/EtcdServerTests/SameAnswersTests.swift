import EtcdClient
import EtcdServer
import TestSupport
import Testing

@Suite(.needsEtcd, .timeLimit(.minutes(5))) struct SameAnswersTests {
  @Test("The embedded node answers random requests like etcd", arguments: RealEtcd.installed)
  func randomRequests(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let real = try RemoteEtcd(.init(endpoints: [etcd.clientURL]))
    let node = try EtcdNode.boot()
    await expectSameAnswers(real, node, count: 1000, readsKeysOnly: release != .v37)
    await node.close()
    await real.close()
  }
}
