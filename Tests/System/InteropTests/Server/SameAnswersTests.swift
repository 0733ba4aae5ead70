import EtcdClient
import EtcdServer
import TestSupport
import Testing

@Suite(.needsEtcd, .timeLimit(.minutes(5))) struct SameAnswersTests {
  /// etch answers as 3.5 does. 3.7 leaves out the leases with `keysOnly`, and may report another of a transaction's faults.
  @Test("The embedded node answers random requests like etcd", arguments: RealEtcd.releases.filter { $0 != .v37 })
  func randomRequests(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let real = try RemoteEtcd(.init(endpoints: [etcd.clientURL]))
    let node = try EtcdNode.boot()
    await expectSameAnswers(real, node, count: 1000)
    await node.close()
    await real.close()
  }
}
