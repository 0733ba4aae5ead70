import EtcdAPI
import EtcdClient
import Foundation
import NIOSSL
import TestSupport
import Testing
import TransportSecurity

@testable import ServerTestSupport

@Suite("TLS on client ports", .timeLimit(.minutes(3)))
struct ReloadingTLSTests {
  private let certificates = TestCertificates.shared

  // MARK: Accepted clients

  @Test("The clients' authority may be one that another has signed")
  func intermediateAuthority() async throws {
    let secured = try await SecuredNode(
      TLSFixture.settings { $0.trustedCAFile = certificates.intermediate.certificate })
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.issued)) == nil)
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client)) != nil)
    try await secured.served.stop()
  }

  @Test("Accepts every kind of key that Go accepts", arguments: TestCertificates.KeyKind.allCases)
  func keyKinds(_ kind: TestCertificates.KeyKind) async throws {
    let pair = certificates.server(withKey: kind)
    for version in [TLSVersion.tlsv12, .tlsv13] {
      let secured = try await SecuredNode(
        TLSFixture.settings(pair) {
          $0.trustedCAFile = certificates.authority.certificate
          $0.maximumVersion = version
        })
      #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(pair)) == nil, "\(version)")
      #expect(secured.log.lines == [])
      try await secured.served.stop()
    }
  }

  // MARK: Refused clients

  /// Checks the client's error and the server's log.
  private func refused(
    _ settings: TLSSettings?, _ tls: RemoteEtcd.TLS?, scheme: String? = nil, error: String, logged: String?,
    _ location: SourceLocation = #_sourceLocation
  ) async throws {
    let secured = try await SecuredNode(settings)
    let cause = try await TLSFixture.put("\(scheme ?? secured.scheme)://\(secured.served.address)", tls)
    #expect(cause == error, sourceLocation: location)
    if let logged {
      try await secured.log.wait(for: logged)
      let line = secured.log.lines.first { $0.contains(logged) }
      #expect(line?.hasPrefix("warning rejected connection") == true, sourceLocation: location)
      #expect(line?.contains("remote-addr=127.0.0.1:") == true, sourceLocation: location)
    } else {
      #expect(secured.log.lines == [], sourceLocation: location)
    }
    try await secured.served.stop()
  }

  @Test("Reports plain text to a TLS port, and TLS to a plain one")
  func schemes() async throws {
    try await refused(
      TLSFixture.settings(), nil, scheme: "http", error: "the server expects TLS, but this client used plain text",
      logged: "the client doesn't use TLS")
    try await refused(
      nil, TLSFixture.tls(), scheme: "https", error: "the server expects plain text, but this client used TLS",
      logged: nil)
  }

  @Test("Reports a server certificate that is untrusted, expired, or for another name")
  func serverCertificates() async throws {
    try await refused(
      TLSFixture.settings(), TLSFixture.tls(authority: certificates.otherAuthority),
      error: "the server's certificate 'server' is signed by 'etch test authority', which is not trusted here",
      logged: "the client does not trust this server's certificate (certificate unknown)")
    let expired = try await SecuredNode(TLSFixture.settings(certificates.expired))
    #expect(expired.log.lines.count == 1)
    #expect(expired.log.lines[0].hasSuffix("the server's certificate expired on 2021-01-01"))
    #expect(
      try await TLSFixture.put(expired.url, TLSFixture.tls())
        == "the server's certificate 'expired' expired on 2021-01-01")
    try await expired.log.wait(for: "the client does not trust this server's certificate (certificate unknown)")
    try await expired.served.stop()
    try await refused(
      TLSFixture.settings(certificates.wrongName), TLSFixture.tls(),
      error: "the server's certificate 'wrongname' is valid for elsewhere.example, 127.9.9.9, not for '127.0.0.1'",
      logged: "the client does not trust this server's certificate")
  }

  @Test("Reports a client certificate that is missing, expired, untrusted, revoked, or for another name")
  func clientCertificates() async throws {
    func refusedThoughValid(_ name: String) -> String {
      "the server refused the client certificate '\(name)': it may be revoked, have a name that the server doesn't allow, "
        + "or be signed by a CA ('etch test authority') that the server doesn't trust"
    }
    for version in [TLSVersion.tlsv12, .tlsv13] {
      func allowed(_ change: @escaping (inout TLSSettings) -> Void = { _ in }) -> TLSSettings {
        TLSFixture.mutual {
          $0.maximumVersion = version
          change(&$0)
        }
      }
      try await refused(
        allowed(), TLSFixture.tls(), error: "the server requires a client certificate, but none was specified",
        logged: "the client sent no certificate")
      try await refused(
        allowed(), TLSFixture.tls(certificates.expiredClient),
        error: "the server refused this client: the client's certificate 'expiredclient' expired on 2021-01-01",
        logged: "the client's certificate 'expiredclient' expired on 2021-01-01")
      try await refused(
        allowed(), TLSFixture.tls(certificates.strangeClient),
        error: "the server refused the client certificate 'strangeclient': it is signed by 'etch test otherauthority', "
          + "which the server may not trust",
        logged: "the client's certificate 'strangeclient' is signed by 'etch test otherauthority'")
      for list in [certificates.revocationList, certificates.binaryRevocationList] {
        try await refused(
          allowed { $0.revocationFile = list }, TLSFixture.tls(certificates.revokedClient),
          error: refusedThoughValid("revokedclient"),
          logged: "the client's certificate 'revokedclient' is revoked (serial ")
      }
      for (pair, names) in [
        (certificates.namedClient, "client.example, *.clients.example, 127.0.0.1"), (certificates.client, "no host"),
      ] {
        let name = pair.certificate == certificates.client.certificate ? "client" : "namedclient"
        try await refused(
          allowed { $0.allowedHostnames = ["other.example"] }, TLSFixture.tls(pair),
          error: refusedThoughValid(name),
          logged: "the client's certificate '\(name)' is valid for \(names), not for 'other.example'")
      }
    }
  }

  @Test("Reports missing common TLS versions and cipher suites")
  func versions() async throws {
    try await refused(
      TLSFixture.settings {
        $0.minimumVersion = .tlsv1
        $0.maximumVersion = .tlsv11
      }, TLSFixture.tls(),
      error: "the server and this client have no TLS version in common; this client supports 1.2 and 1.3",
      logged: "the client supports no TLS version that this server allows")
    // This cipher suite doesn't work with the certificate's key.
    try await refused(
      TLSFixture.settings {
        $0.maximumVersion = .tlsv12
        $0.cipherSuites = ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"]
      }, TLSFixture.tls(), error: "the server and this client have no cipher suite in common",
      logged: "the client supports no cipher suite that this server allows")
  }

  // MARK: Files

  @Test("Reads changed files at the next connection, unless they are invalid")
  func reload() async throws {
    let folder = TemporaryFolder("etch-tls")
    let files = TestCertificates.Pair(certificate: folder.file("cert.pem"), key: folder.file("key.pem"))
    try files.replace(with: certificates.server)
    // A list that revokes nothing.
    let empty = [0x30, 8, 0x30, 6, 0x30, 0, 0x30, 0, 0x17, 0] as [UInt8]
    try Data(empty).write(to: URL(filePath: folder.file("crl.pem")))
    let secured = try await SecuredNode(
      TLSFixture.settings(.init(certificate: folder.file("cert.pem"), key: folder.file("key.pem"))) {
        $0.trustedCAFile = certificates.authority.certificate
        $0.revocationFile = folder.file("crl.pem")
      })
    var configuration = RemoteEtcd.Configuration(endpoints: [secured.url])
    configuration.tls = TLSFixture.tls(certificates.client)
    let lasting = try RemoteEtcd(configuration)
    let request = RangeRequest("a")
    _ = try await lasting.range(request)

    try files.replace(with: certificates.wrongName)
    #expect(
      try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client))?.contains("'wrongname' is valid for")
        == true)
    #expect(secured.log.lines.first == "info reloaded TLS files cert-file=\(folder.file("cert.pem"))")
    _ = try await lasting.range(request)

    try files.replace(with: certificates.server)
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client)) == nil)
    try folder.write("half a certif", to: "cert.pem")
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client)) == nil)
    try await secured.log.wait(
      for: "warning failed to reload TLS files; still using the previously loaded files error=cannot use "
        + "'\(folder.file("cert.pem"))': the file contains no certificate in PEM format")
    // A revocation doesn't wait for the renewal.
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.revokedClient)) == nil)
    try folder.write(String(contentsOfFile: certificates.revocationList, encoding: .utf8), to: "crl.pem")
    #expect(
      try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.revokedClient))?.contains("may be revoked")
        == true)
    // A list that is cut short could name anybody.
    try Data(empty.dropLast()).write(to: URL(filePath: folder.file("crl.pem")))
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client)) != nil)
    try await secured.log.wait(for: "the client's certificate 'client' may be revoked: cannot use")
    try Data(empty).write(to: URL(filePath: folder.file("crl.pem")))
    #expect(try await TLSFixture.put(secured.url, TLSFixture.tls(certificates.client)) == nil)
    await lasting.close()
    try await secured.served.stop()
  }

  @Test("Reports invalid settings at the start")
  func unusable() throws {
    func problem(_ settings: TLSSettings) -> String {
      do throws(EtcdError) {
        _ = try ReloadingTLS(settings, logger: LogLines().logger)
        return "none"
      } catch {
        return "\(error.message): \(error.cause ?? "")"
      }
    }
    let server = certificates.server
    #expect(problem(TLSFixture.settings()) == "none")
    #expect(
      problem(TLSFixture.settings(.init(certificate: "/nowhere/a.pem", key: server.key)))
        == "cannot use '/nowhere/a.pem': No such file or directory")
    #expect(
      problem(TLSFixture.settings(.init(certificate: server.key, key: server.key)))
        == "cannot use '\(server.key)': the file contains a private key, but no certificate")
    #expect(
      problem(TLSFixture.settings(.init(certificate: server.certificate, key: server.certificate)))
        == "cannot use '\(server.certificate)': the file contains a certificate, but no private key")
    #expect(
      problem(TLSFixture.settings(.init(certificate: server.certificate, key: certificates.client.key)))
        == "the TLS options are invalid: \(certificates.client.key) does not match the certificate in "
        + server.certificate)
    #expect(
      problem(TLSFixture.mutual { $0.revocationFile = server.certificate })
        == """
        cannot use '\(server.certificate)': the file contains no valid certificate revocation list (CRL) in PEM or \
        DER format
        """
    )
    #expect(
      problem(TLSFixture.mutual { $0.cipherSuites = ["TLS_NOPE"] })
        == "the TLS options are invalid: unexpected TLS cipher suite \"TLS_NOPE\"")
    #expect(
      problem(TLSFixture.settings { $0.allowedHostnames = ["a"] }).contains(
        "--client-cert-allowed-hostname applies to client certificates"))
    #expect(
      problem(
        TLSFixture.settings {
          $0.minimumVersion = .tlsv13
          $0.maximumVersion = .tlsv12
        }
      ).hasSuffix("--tls-max-version is older than --tls-min-version"))
  }
}
