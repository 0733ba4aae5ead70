import Foundation
import TestSupport
import Testing

/// A client that resumes a TLS session shows no certificate.
@Suite("Resumed TLS sessions", .needsOpenSSL, .timeLimit(.minutes(3)))
struct ResumedSessionTests {
  enum End: CaseIterable {
    case leafExpires, intermediateExpires, intermediateIsRevoked, rootIsRemoved
  }

  @Test("A session ends with the chain that began it", arguments: End.allCases)
  func ends(_ end: End) async throws {
    let own = TestCertificates.shared.server
    let files = try ChainTrial.Files([TestChain(number: 1, intermediates: 1)])
    let server = try await RealEtcd.start(
      .etch,
      .init(
        server: own, clientAuthority: .init(certificate: files.trusted, key: ""),
        arguments: ["--client-crl-file", files.revoked]))
    func connect(_ version: String, _ options: [String]) async throws -> String {
      try await Program.run(
        "openssl", ["s_client", "-connect", server.clientAddress, "-ign_eof", version] + options,
        input: Array("GET /version HTTP/1.0\r\n\r\n".utf8)
      ).text
    }
    func options(showing files: ChainTrial.Files) -> [String] {
      [
        "-cert", files.folder.file("0.pem"), "-cert_chain", files.folder.file("0-rest.pem"), "-key",
        files.chains[0].keyFile,
      ]
    }
    var shown = files
    let versions = ["-tls1_2", "-tls1_3"]
    var chain = TestChain(number: 1, intermediates: 1)
    let expiring = [End.leafExpires: 0, .intermediateExpires: 1][end]
    // On a busy machine, the certificate may expire before the sessions have begun. Then try a longer life.
    for life in sequence(first: 2.0, next: { $0 * 2 }) {
      if let expiring { chain.path[expiring].notAfter = Date() + life }
      shown = try ChainTrial.Files([chain])
      var answers: [String] = []
      for version in versions {
        _ = try await connect(version, options(showing: shown) + ["-sess_out", files.folder.file(version)])
        answers.append(try await connect(version, ["-sess_in", files.folder.file(version)]))
      }
      if let expiring, Date() + 1 > chain.path[expiring].notAfter {
        // The end of this certificate ends all sessions, and so must come before the next ones begin.
        try await eventually { Date() > chain.path[expiring].notAfter }
        continue
      }
      try #require(answers.allSatisfy { $0.contains("Reused") && $0.contains("etcdserver") }, "\(answers)")
      break
    }

    if let expiring { try await eventually { Date() > chain.path[expiring].notAfter } }
    if end == .intermediateIsRevoked {
      try Data(TestChain.revocationList([chain.path[1].serial])).write(
        to: URL(filePath: files.revoked), options: .atomic)
    }
    if end == .rootIsRemoved {
      try files.folder.write(String(contentsOfFile: own.certificate, encoding: .utf8), to: "trusted.pem")
    }
    for version in versions {
      let session = ["-sess_in", files.folder.file(version)]
      #expect(try await !connect(version, session + options(showing: shown)).contains("etcdserver"), "\(version)")
      guard expiring != nil else { continue }
      // The old session doesn't keep out a client that has a new certificate.
      #expect(try await connect(version, session + options(showing: files)).contains("etcdserver"), "\(version)")
    }
    let cause = expiring != nil ? "expired on" : end == .rootIsRemoved ? "is not trusted here" : "is revoked"
    try await eventually { server.log.contains(cause) }
  }
}
