import EtcdAPI
import TestSupport
import Testing

@testable import EtcdClient
@testable import ServerTestSupport

@Suite("Members that stand in for the given endpoint", .timeLimit(.minutes(5)))
struct MemberFailoverTests {
  private let roster = MemberRoster()

  @Test("A twin with the same IDs at a member's address is not trusted")
  func twin() async throws {
    let folder = TemporaryFolder()
    let urls = (0..<2).map { _ in "http://127.0.0.1:\(FreePort.pick())" }
    var servers: [ServedProcess] = []
    for (index, url) in urls.enumerated() {
      servers.append(
        try await ServedProcess.start([
          "--data-dir", folder.file("\(index)"), "--listen-client-urls", url, "--advertise-client-urls", url,
        ]))
    }
    let etcd = try RemoteEtcd(urls[0]) { $0.roster = roster }
    let header = try await etcd.put(PutRequest("a", "1")).header
    let twin = try await RemoteEtcd(urls[1]).status(StatusRequest(), at: urls[1]).header
    try #require(twin.clusterID == header.clusterID && twin.memberID == header.memberID)
    roster.learn([Member(header.memberID, at: urls[1]), Member(2)], from: header, at: try Endpoint(urls[0]))
    let list = MemberList(members: try #require(roster.cluster).members, header: header)
    etcd.memberDialer.learn(list, over: try #require(etcd.connector.live))
    await etcd.connector.failoverEndpoints?.verifyAddresses()
    #expect(!etcd.connector.canFailOver)
    withExtendedLifetime(servers) {}
  }

  @Test("Neither a learner stands in, nor a member without TLS for an endpoint with it")
  func unfit() throws {
    var learner = Member(4, at: "https://d:2379")
    learner.isLearner = true
    let members = [Member(1, at: "https://a:2379"), Member(2, at: "http://b:2379"), Member(3, at: "https://c:2379")]
    roster.learn(members + [learner], from: .with { $0.memberID = 1 }, at: try Endpoint("https://a:2379"))
    let etcd = try RemoteEtcd("https://a:2379") {
      ($0.roster, $0.tls) = (roster, RemoteEtcd.TLS())
      $0.tls?.skipsVerification = true
    }
    #expect(etcd.connector.endpoints.map(\.text) == ["https://a:2379", "https://c:2379"])
  }
}
