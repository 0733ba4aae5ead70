import Foundation
import TestSupport
import Testing

@testable import TransportSecurity

@Suite("CA bundles", .needsOpenSSL, .timeLimit(.minutes(5)))
struct CABundleTests {
  private let folder = TemporaryFolder()
  private let certificates = TestCertificates.shared

  private func text(of pair: TestCertificates.Pair) throws -> String {
    try String(contentsOfFile: pair.certificate, encoding: .utf8)
  }

  @Test(
    "A CA with OpenSSL's trust settings is trusted only for the usages that they allow",
    arguments: [
      ("-addreject clientAuth -addreject serverAuth", []), ("-addreject anyExtendedKeyUsage", []),
      ("-addtrust emailProtection", []), ("-addtrust serverAuth -addreject serverAuth", []),
      ("-addreject clientAuth", [.serverAuth]), ("-addtrust clientAuth", [.clientAuth]),
      ("-setalias old", [.serverAuth, .clientAuth]),
    ] as [(String, [CertificateUsage])])
  func trustSettings(options: String, expected: [CertificateUsage]) throws {
    let chain = try TestChain(number: 1, intermediates: 0).signed()
    let marked = try Program.runBlocking(
      "openssl", ["x509", "-inform", "DER", "-trustout"] + options.components(separatedBy: " "), input: chain.trusted[0]
    )
    try #require(marked.text.contains("TRUSTED CERTIFICATE"))
    let file = try folder.write(text(of: certificates.otherAuthority) + marked.text, to: "bundle.pem")
    let trusted = try TrustedCAs(file: file, from: "--cacert")
    let accepted = CertificateUsage.allCases.filter {
      (try? CertificateVerifier(of: "the peer", for: $0, trusting: trusted).verify(chain.shown)) != nil
    }
    #expect(accepted == expected && trusted.warnings.isEmpty)
  }

  @Test("A CA that is commented out is not trusted")
  func comment() throws {
    let bundle = try "# " + text(of: certificates.otherAuthority) + text(of: certificates.authority)
    #expect(try TrustedCAs(file: folder.write(bundle, to: "bundle.pem"), from: "").given.count == 1)
  }

  @Test("The server and the shell skip a truncated certificate, and name its line")
  func truncated() async throws {
    let bundle =
      try "# old\n" + text(of: certificates.otherAuthority).prefix(200) + "\n" + text(of: certificates.authority)
    let file = try folder.write(bundle, to: "bundle.pem")
    let server = try await RealEtcd.start(
      .etch, .init(server: certificates.server, clientAuthority: .init(certificate: file, key: "")))
    let output = try await server.etch(
      "--cacert", file, "--cert", certificates.client.certificate, "--key", certificates.client.key, "put", "a", "1")
    let warning = "\(file):2: skipping a certificate that is truncated or damaged"
    #expect(output.text == "OK\n" && output.errorText == "warning: \(warning)\n", "\(output)")
    #expect(server.log.contains(warning))
  }
}
