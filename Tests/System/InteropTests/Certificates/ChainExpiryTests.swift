import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport
@testable import TransportSecurity

@Suite("A chain expires with its earliest certificate", .needsOpenSSL, .timeLimit(.minutes(5)))
struct ChainExpiryTests {
  private let folder = TemporaryFolder()
  private static let year: TimeInterval = 365 * 86_400

  private func chain(intermediateExpiringIn time: TimeInterval) -> TestChain {
    var chain = TestChain(number: 1, intermediates: 1)
    for index in chain.path.indices { chain.path[index].notAfter = Date() + Self.year }
    chain.path[1].notAfter = Date() + time
    return chain
  }

  @discardableResult
  private func write(_ certificates: [[UInt8]], to name: String) throws -> String {
    try folder.write(certificates.map { Encoded.pem("CERTIFICATE", $0) }.joined(), to: name)
  }

  @Test("status names an intermediate CA before and after it expires, and no member is restarted then")
  func intermediate() async throws {
    let signed = try chain(intermediateExpiringIn: 3600).signed()
    let root = try write(signed.trusted, to: "root.pem")
    let flags = [
      "--peer-cert-file", try write(signed.shown, to: "peer.pem"), "--peer-key-file", signed.keyFile,
      "--cert-file", try write(signed.shown, to: "server.pem"), "--key-file", signed.keyFile,
      "--peer-client-cert-auth", "--peer-trusted-ca-file", root,
    ]
    let cluster = try await ThreeMembers { members in
      for index in members.indices {
        members[index].scheme = "https"
        members[index].peerScheme = "https"
        members[index].flags = flags
      }
    }
    let client = ["--cacert", root, "--cert", folder.file("server.pem"), "--key", signed.keyFile]
    for owner in ["the peer", "the server", "this client's"] {
      try await cluster.etch(
        client + ["status"], until: "warning: the CA 'intermediate 1' in \(owner) certificate chain")
    }

    try write(chain(intermediateExpiringIn: -60).signed().shown, to: "peer.pem")
    let status = try await cluster.etch(client + ["status"], until: "expired on")
    #expect(
      status.status == 5 && status.text.contains("the cluster cannot tolerate any member failure"), "\(status)")
    let restart = try await cluster.etch(client + ["member", "restart", "--dry-run"])
    #expect(restart.status == 1 && restart.errorText.contains(/'intermediate 1' .* expired on/), "\(restart)")
  }

  @Test("status warns of a member that leaves out the intermediate CA")
  func incomplete() async throws {
    let signed = try chain(intermediateExpiringIn: Self.year).signed()
    let files = [try write(signed.shown, to: "chain.pem"), try write([signed.shown[0]], to: "leaf.pem")]
    let cluster = try await ThreeMembers { members in
      for (index, file) in files.enumerated() {
        members[index].scheme = "https"
        members[index].flags = ["--cert-file", file, "--key-file", signed.keyFile]
      }
    }
    let root = try write(signed.trusted, to: "root.pem")
    try await cluster.etch(["--cacert", root, "status"], until: "of node-b is served without its intermediate CA")
  }

  @Test("An expired copy of a renewed CA doesn't count")
  func renewed() throws {
    var draft = chain(intermediateExpiringIn: Self.year)
    draft.path[2].isShown = true
    for index in 1...2 { draft.twins.append((index, { $0.notAfter = Date() - 60 })) }
    let signed = try draft.signed()
    let known = signed.trusted.compactMap(ParsedCertificate.init)
    let chain = try #require(CertificateChain(signed.shown.compactMap(ParsedCertificate.init), known: known))
    #expect(chain.intermediates.map { $0.notAfter > Date() } == [true])
    #expect(try #require(chain.anchor).notAfter > Date())
  }
}
