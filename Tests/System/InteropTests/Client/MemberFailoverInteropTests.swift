import EtcdAPI
import TestSupport
import Testing

@testable import EtcdClient
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct MemberFailoverInteropTests {
  private let roster = MemberRoster()

  /// For a call that will get no answer.
  private func briefly(_ body: () async throws(EtcdError) -> some Any) async -> EtcdError? {
    await CommandTimeout.$current.withValue(.seconds(1)) { await failure(body) }
  }

  @Test("Behind a port forward, members stand in only once they were seen in step with it", .needsEtcd35)
  func forward() async throws {
    let members = try await RealEtcd.startCluster(of: 2)
    let relay = try await Relay(to: members[0].clientPort)
    let etcd = try RemoteEtcd("127.0.0.1:\(relay.port)") { $0.roster = roster }
    _ = try await etcd.put(PutRequest("a", "1"))
    _ = try await etcd.memberList(MemberListRequest())
    #expect(!etcd.connector.canFailOver)
    try await eventually {
      await etcd.learnMembers()
      return etcd.connector.endpoints.count == 3
    }
    try await relay.cut()
    #expect(try await etcd.range(RangeRequest("a")).values == ["1"])
    #expect(members.contains { [$0.clientURL] == etcd.endpoints })
  }

  @Test("Another cluster at a member's address gets neither a password nor a write", .needsEtcd35)
  func otherCluster() async throws {
    let other = try await RealEtcd.start()
    let given = "http://127.0.0.1:\(FreePort.pick())"
    let header = ResponseHeader.with { ($0.clusterID, $0.memberID) = (7, 1) }
    roster.learn(
      [Member(1, at: given), Member(2, at: other.clientURL)], from: header, at: try Endpoint(given))
    let etcd = try RemoteEtcd(given) {
      ($0.roster, $0.user) = (roster, .init(name: "joe", password: "secret"))
      $0.onAuthDisabled = { Issue.record("the other cluster has got the password") }
    }
    let refusal = await failure { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "1")) }
    #expect(
      refusal?.cause?.contains("\(other.clientURL): the server at this address belongs to a different cluster") == true)
    #expect(await failure { () async throws(EtcdError) in try await etcd.status(.init(), at: other.clientURL) } != nil)
    #expect(try await RemoteEtcd(other.clientURL).range(RangeRequest("a")).kvs.isEmpty)
  }

  @Test("A write to a frozen member is not sent again; the login and a watch go on with another", .needsEtcd35)
  func frozen() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    try await members[0].enableAuthentication(rootPassword: "secret")
    let etcd = try RemoteEtcd(members[0].clientURL) {
      ($0.roster, $0.user, $0.keepAliveInterval) = (
        roster, .init(name: "root", password: "secret"), .seconds(600)
      )
    }
    try await eventually {
      await etcd.learnMembers()
      return etcd.connector.endpoints.count == 3
    }
    let watch = try await etcd.watch(.with { $0.key = "b".data })
    _ = try await watch.responses.next()
    let used = try #require(members.first { $0.clientURL == etcd.endpoints[0] })
    used.freeze()
    #expect(await briefly { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "1")) } != nil)
    let others = members.map(\.clientURL).filter { $0 != used.clientURL }
    try await eventually {
      await briefly { () async throws(EtcdError) in try await etcd.put(PutRequest("b", "2")) } == nil
    }
    await etcd.use(oneOf: others)
    while let response = try await watch.responses.next(), response.events.isEmpty {}
    #expect(try await etcd.range(RangeRequest("a")).kvs.isEmpty)
  }
}
