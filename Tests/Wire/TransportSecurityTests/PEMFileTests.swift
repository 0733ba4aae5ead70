import Foundation
import TestSupport
import Testing
import TransportSecurity

@Suite(.timeLimit(.minutes(3)))
struct PEMFileTests {
  private let certificates = TestCertificates.shared

  @Test("Reads certificates and keys from PEM files, or reports what is wrong with them")
  func pemFiles() throws {
    let certificate = try String(contentsOfFile: certificates.server.certificate, encoding: .utf8)
    let key = try String(contentsOfFile: certificates.server.key, encoding: .utf8)
    func problem(_ text: String) -> String {
      do throws(PEMFile.Problem) {
        _ = try PEMFile(Array(text.utf8)).privateKey()
        return "none"
      } catch { return error.description }
    }
    let glued = certificate.trimmingCharacters(in: .newlines) + certificate
    #expect(try PEMFile(Array(glued.utf8)).certificates().count == 2)
    #expect(problem(certificate + key) == "none")
    #expect(problem("") == "the file is empty")
    #expect(problem("0\u{1}\u{2}") == "the file is binary, perhaps DER; convert it to PEM with `openssl`")
    #expect(problem("text") == "the file contains no private key in PEM format")
    #expect(problem(key.replacing("M", with: "?")) == "the private key in the file is damaged")
    #expect(
      problem("-----BEGIN ENCRYPTED PRIVATE KEY-----\nMII=\n-----END ENCRYPTED PRIVATE KEY-----\n")
        == "the private key is protected by a passphrase; remove the passphrase with `openssl pkey`")
  }
}
