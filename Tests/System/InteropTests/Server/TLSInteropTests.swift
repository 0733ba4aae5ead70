import EtcdServices
import Foundation
import NIOSSL
import TestSupport
import Testing
import TransportSecurity
@testable import EtcdServicesTests

@Suite(.timeLimit(.minutes(3))) struct TLSInteropTests {
  private let helpers = TLSTests()

  private func etcdctl(_ secured: TLSTests.Secured, _ pair: TestCertificates.Pair? = nil, timeout: String = "30s")
    async throws
    -> Program.Output
  {
    let program = try #require(RealEtcd.program("etcdctl", .v35))
    var options = ["--endpoints", secured.url]
    if secured.scheme == "https" { options += ["--cacert", helpers.certificates.authority.certificate] }
    if let pair { options += ["--cert", pair.certificate, "--key", pair.key] }
    return try await Program.run(
      program, options + ["--command-timeout", timeout, "--dial-timeout", timeout, "put", "a", "1"])
  }

  @Test("Serves etch and etcdctl in plain text, with TLS, and with client certificates", .needsEtcd35)
  func accepted() async throws {
    let plain = try await TLSTests.Secured(nil)
    #expect(try await helpers.put(plain.url, nil) == nil)
    #expect(try await etcdctl(plain).text == "OK\n")

    let server = try await TLSTests.Secured(helpers.settings())
    #expect(try await helpers.put(server.url, helpers.tls()) == nil)
    #expect(try await etcdctl(server).text == "OK\n")

    for change: (inout TLSSettings) -> Void in [
      { _ in },
      { $0.revocationFile = helpers.certificates.revocationList },
      { $0.revocationFile = helpers.certificates.binaryRevocationList },
      { $0.maximumVersion = .tlsv12 },
      { $0.cipherSuites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"] },
    ] {
      let both = try await TLSTests.Secured(helpers.mutual(change))
      #expect(try await helpers.put(both.url, helpers.tls(helpers.certificates.client)) == nil)
      #expect(try await etcdctl(both, helpers.certificates.client).text == "OK\n")
      #expect(both.log.lines == [])
      try await both.served.stop()
    }
    for name in ["client.example", "CLIENT.example", "a.clients.example", "127.0.0.1"] {
      let named = try await TLSTests.Secured(helpers.mutual { $0.allowedHostnames = ["other.example", name] })
      #expect(try await helpers.put(named.url, helpers.tls(helpers.certificates.namedClient)) == nil)
      #expect(try await etcdctl(named, helpers.certificates.namedClient).text == "OK\n")
      try await named.served.stop()
    }
    try await plain.served.stop()
    try await server.served.stop()
  }

  @Test("etcdctl 3.5.1 can't connect if TLS 1.3 is required", .needsEtcd35)
  func tooOld() async throws {
    let secured = try await TLSTests.Secured(helpers.settings { $0.minimumVersion = .tlsv13 })
    #expect(try await helpers.put(secured.url, helpers.tls()) == nil)
    #expect(try await etcdctl(secured, timeout: "2s").status != 0)
    try await secured.log.wait(for: "the client supports no TLS version that this server allows")
    try await secured.served.stop()
  }
}
