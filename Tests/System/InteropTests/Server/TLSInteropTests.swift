import NIOSSL
import TestSupport
import Testing
import TransportSecurity

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(3))) struct TLSInteropTests {
  private let certificates = TestCertificates.shared

  private func etcdctl(_ secured: SecuredNode, _ pair: TestCertificates.Pair? = nil, timeout: String = "30s")
    async throws
    -> Program.Output
  {
    let program = try #require(RealEtcd.program("etcdctl", .v35))
    var options = ["--endpoints", secured.url]
    if secured.scheme == "https" { options += ["--cacert", certificates.authority.certificate] }
    if let pair { options += ["--cert", pair.certificate, "--key", pair.key] }
    return try await Program.run(
      program, options + ["--command-timeout", timeout, "--dial-timeout", timeout, "put", "a", "1"])
  }

  @Test("Serves etch and etcdctl in plain text, with TLS, and with client certificates", .needsEtcd35)
  func accepted() async throws {
    let plain = try await SecuredNode(nil)
    #expect(try await TLSFixture.put(plain.url, nil) == nil)
    #expect(try await etcdctl(plain).text == "OK\n")

    let server = try await SecuredNode(TLSFixture.settings())
    #expect(try await TLSFixture.put(server.url, TLSFixture.tls()) == nil)
    #expect(try await etcdctl(server).text == "OK\n")

    for change: (inout TLSSettings) -> Void in [
      { _ in },
      { $0.revocationFile = certificates.revocationList },
      { $0.revocationFile = certificates.binaryRevocationList },
      { $0.maximumVersion = .tlsv12 },
      { $0.cipherSuites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"] },
    ] {
      let both = try await SecuredNode(TLSFixture.mutual(change))
      #expect(try await TLSFixture.put(both.url, TLSFixture.tls(certificates.client)) == nil)
      #expect(try await etcdctl(both, certificates.client).text == "OK\n")
      #expect(both.log.lines == [])
      try await both.served.stop()
    }
    for name in ["client.example", "CLIENT.example", "a.clients.example", "127.0.0.1"] {
      let named = try await SecuredNode(TLSFixture.mutual { $0.allowedHostnames = ["other.example", name] })
      #expect(try await TLSFixture.put(named.url, TLSFixture.tls(certificates.namedClient)) == nil)
      #expect(try await etcdctl(named, certificates.namedClient).text == "OK\n")
      try await named.served.stop()
    }
    try await plain.served.stop()
    try await server.served.stop()
  }

  @Test("etcdctl 3.5.1 can't connect if TLS 1.3 is required", .needsEtcd35)
  func tooOld() async throws {
    let secured = try await SecuredNode(TLSFixture.settings { $0.minimumVersion = .tlsv13 })
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls()) == nil)
    #expect(try await etcdctl(secured, timeout: "2s").status != 0)
    try await secured.log.wait(for: "the client supports no TLS version that this server allows")
    try await secured.served.stop()
  }
}
