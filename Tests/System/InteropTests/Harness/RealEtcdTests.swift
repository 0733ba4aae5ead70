import TestSupport
import Testing

@Suite(.needsEtcd, .timeLimit(.minutes(2))) struct RealEtcdTests {
  @Test("A real etcd keeps its keys after a restart and a kill", arguments: RealEtcd.releases)
  func keepsKeys(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    #expect(try await etcd.etcdctl("put", "a", "1").text == "OK\n")
    try await etcd.restart()
    #expect(try await etcd.etcdctl("get", "a").text == "a\n1\n")
    etcd.kill()
    try await etcd.restart()
    #expect(try await etcd.etcdctl("get", "a").text == "a\n1\n")
  }

  @Test("A real etcd serves TLS to clients with a certificate", .needsEtcd35)
  func servesTLS() async throws {
    let certificates = TestCertificates.shared
    let etcd = try await RealEtcd.start(
      .v35, .init(server: certificates.server, clientAuthority: certificates.authority))
    #expect(try await etcd.etcdctl("put", "a", "1", client: certificates.client).text == "OK\n")
  }

  @Test("Authentication can be enabled", arguments: RealEtcd.releases)
  func authenticates(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    try await etcd.enableAuthentication(rootPassword: "secret")
    try await etcd.addUser("ann", password: "pw", prefix: "/ann/", rootPassword: "secret")
    #expect(try await etcd.etcdctl("--user", "ann:pw", "put", "/ann/a", "1").text == "OK\n")
    #expect(try await etcd.etcdctl("put", "/ann/a", "1").errorText.contains("user name is empty"))
  }
}
