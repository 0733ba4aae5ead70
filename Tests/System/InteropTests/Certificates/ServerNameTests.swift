import Foundation
import TestSupport
import Testing

@Suite(.needsEtcd35, .needsOpenSSL, .timeLimit(.minutes(5))) struct ServerNameTests {
  @Test("--server-name sets the name that the server's certificate must contain")
  func serverName() async throws {
    let certificates = TestCertificates.shared
    let etcd = try await RealEtcd.start(.v35, .init(server: certificates.wrongName))
    func put(_ flags: [String], _ variables: TestEnvironment.Changes = [:]) async throws -> Program.Output {
      try await Program.run(
        Program.etch,
        ["--endpoints", etcd.clientURL, "--cacert", certificates.authority.certificate] + flags + ["put", "a", "1"],
        environment: variables)
    }
    let refused = try await put([], .defaultTimeouts)
    #expect(refused.status != 0)
    #expect(refused.errorText.contains("pass that name with --server-name"), "\(refused)")
    #expect(try await put(["--server-name", "elsewhere.example"]).text == "OK\n")
    #expect(try await put([], ["ETCDCTL_SERVER_NAME": "elsewhere.example"]).text == "OK\n")
    #expect(
      try await put(["--server-name", "nowhere.example"], .defaultTimeouts).errorText.contains(
        "not for 'nowhere.example'"))
  }

  @Test("--server-name may be one of the certificate's IP addresses, as behind a port forward")
  func address() async throws {
    let folder = TemporaryFolder()
    var chain = TestChain(number: 1, intermediates: 0)
    chain.path[0].set(X509Item.names, Encoded.sequence(X509Item.ip(127, 0, 0, 9)))
    let signed = try chain.signed()
    let root = try folder.write(Encoded.pem("CERTIFICATE", signed.trusted[0]), to: "root.pem")
    let leaf = try folder.write(Encoded.pem("CERTIFICATE", signed.shown[0]), to: "leaf.pem")
    let etcd = try await RealEtcd.start(.etch, .init(server: .init(certificate: leaf, key: signed.keyFile)))
    #expect(try await etcd.etch("--cacert", root, "--server-name", "127.0.0.9", "put", "a", "1").text == "OK\n")
    let refused = try await etcd.etch(
      "--cacert", root, "--server-name", "127.0.0.8", "put", "a", "1", environment: .defaultTimeouts)
    #expect(refused.errorText.contains("not for '127.0.0.8'"), "\(refused)")
  }
}
