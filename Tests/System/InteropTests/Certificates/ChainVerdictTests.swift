import Foundation
import TestSupport
import Testing
import X509

@testable import TransportSecurity

@Suite("The verifier of certificates", .needsOpenSSL, .timeLimit(.minutes(5)))
struct ChainVerdictTests {
  /// The refusal of a server's chain; nil if it is accepted.
  private func refusal(of chain: TestChain.Signed, dialling host: String = "localhost") throws -> CertificateRefusal? {
    let folder = TemporaryFolder()
    let other = try String(contentsOfFile: TestCertificates.shared.authority.certificate, encoding: .utf8)
    let file = try folder.write(
      other + chain.trusted.map { Encoded.pem("CERTIFICATE", $0) }.joined(), to: "trusted.pem")
    var verifier = CertificateVerifier(
      of: "the server", for: .serverAuth, trusting: try TrustedCAs(file: file, from: "--cacert"))
    verifier.host = host
    verifier.revocations = RevocationList(TestChain.revocationList(chain.revokedSerials))
    do throws(CertificateRefusal) {
      try verifier.verify(chain.shown)
      return nil
    } catch {
      return error
    }
  }

  @Test("Each trait gets etcd's verdict, and a refusal names the certificate and the cause")
  func traits() throws {
    for (trait, place, chain) in TestChain.withSingleTraits() {
      let refusal = try refusal(of: chain.signed(), dialling: chain.host)
      guard trait.refusedAt.contains(place) else {
        #expect(refusal == nil, "\(chain)")
        continue
      }
      let cause = refusal?.cause ?? "accepted"
      #expect(cause.contains(trait.cause) && cause.contains("the server's certificate '"), "\(chain)")
      #expect(!cause.contains("\0"), "\(chain)")
    }
  }

  @Test("Certificates that all sign each other are refused without trying every order")
  func manyChains() throws {
    var chain = TestChain(number: 1, intermediates: 1)
    chain.path[1].commonName = chain.path[2].commonName
    chain.path[2].isTrusted = false
    for number in 0..<30 {
      chain.twins.append((1, { $0.set(X509Item.names, X509Item.names(besides: X509Item.dns("\(number)"))) }))
    }
    #expect(try refusal(of: chain.signed())?.isUntrusted == true)
  }

  @Test("A file of revocation lists counts only as a whole")
  func revocationLists() {
    let list = TestChain.revocationList([[1]])
    let one = Array(Encoded.pem("X509 CRL", list).utf8)
    #expect([one + one, list, list + [13, 10]].allSatisfy { RevocationList($0) != nil })
    // From the second label on, and up to the dashes behind the last.
    for kept in 19..<one.count - 6 { #expect(RevocationList(one + one.prefix(kept)) == nil, "\(kept)") }
    var damaged = one
    damaged[40] = UInt8(ascii: "?")
    #expect(RevocationList(damaged + one) == nil)
  }

  @Test("No damaged certificate is accepted, and none crashes the reader")
  func damage() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var chain = TestChain(number: 1, intermediates: 1)
    chain.path[0].set(X509Item.names, X509Item.names(besides: X509Item.uri("a://b") + X509Item.email("a@b")))
    chain.path[1].set(X509Item.constraints, X509Item.constraints(excluding: [X509Item.ip(1, 0, 0, 0, 255, 0, 0, 0)]))
    chain.path[1].set(X509Item.policies, X509Item.policies("1.2.3"))
    (chain.path[2].key.kind, chain.path[1].pssSalt) = (.rsa2048, 32)
    let sound = try chain.signed()
    let folder = TemporaryFolder()
    let file = try folder.write(Encoded.pem("CERTIFICATE", sound.trusted[0]), to: "trusted.pem")
    let verifier = CertificateVerifier(of: "the client", for: .clientAuth, trusting: try .init(file: file, from: ""))
    #expect(try verifier.verify(sound.shown).count == 3)
    for index in sound.shown.indices {
      // BoringSSL has read the first four bytes, and written them again.
      for position in sound.shown[index].indices.dropFirst(4) {
        var shown = sound.shown
        shown[index][position] ^= UInt8.random(in: 1...255, using: &random)
        #expect(throws: CertificateRefusal.self, "byte \(position) of \(index)") { try verifier.verify(shown) }
      }
    }
  }

  @Test(
    "The user's name is the last common name of the subject",
    arguments: [("/CN=first/O=etch/CN=läst", "läst"), ("/O=etch", nil)] as [(String, String?)])
  func commonName(subject: String, expected: String?) throws {
    let folder = TemporaryFolder()
    let output = try Program.runBlocking(
      "openssl",
      [
        "req", "-x509", "-utf8", "-newkey", "ed25519", "-nodes", "-subj", subject, "-keyout", folder.file("key"),
        "-outform", "DER",
      ])
    let certificate = try #require(ParsedCertificate(output.stdout))
    #expect(certificate.subjectName.commonName == expected)
    #expect(certificate.subject == expected ?? "etch")
  }

  /// If this fails, the library may be able to replace `ParsedCertificate` and `ChainSearch`.
  @Test("swift-certificates can't read some certificates that etcd accepts")
  func library() throws {
    let names = ["RSA-PSS", "key rsa1024", "a unique ID", "an unknown extension, said not to be critical"]
    let singles = TestChain.withSingleTraits().filter { names.contains($0.trait.name) && $0.place == .leaf }
    #expect(singles.count == names.count)
    for (_, _, chain) in singles {
      let leaf = try chain.signed().shown[0]
      #expect((try? Certificate(derEncoded: leaf)) == nil, "\(chain)")
    }
  }
}
