import EtcdClient
import TestSupport
import Testing

@Suite(.needsEtcd35, .timeLimit(.minutes(15))) struct RandomOperationTests {
  @Test("The server answers random requests like etcd")
  func randomRequests() async throws {
    // The test compares answers, not durability.
    let options = RealEtcd.Options(arguments: ["--unsafe-no-fsync"])
    let etcd = try await RealEtcd.start(RealEtcd.newest, options)
    let etch = try await RealEtcd.start(.etch, options)
    let real = try RemoteEtcd(.init(endpoints: [etcd.clientURL]))
    let ours = try RemoteEtcd(.init(endpoints: [etch.clientURL]))
    await expectSameAnswers(real, ours, count: TestTier.count(merge: 3000, release: 10_000))
    await real.close()
    await ours.close()
  }
}
