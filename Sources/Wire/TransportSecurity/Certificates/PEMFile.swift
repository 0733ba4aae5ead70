import NIOSSL

/// Reads the certificates or the private key from a PEM file. Errors describe what the file contains instead.
public struct PEMFile {
  public struct Problem: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  private let text: String

  public init(_ bytes: [UInt8]) {
    // Restore the line break between two certificates, which concatenated files may lack.
    text = String(decoding: bytes, as: UTF8.self).replacing("----------BEGIN ", with: "-----\n-----BEGIN ")
  }

  /// - Returns: at least one certificate.
  public func certificates() throws(Problem) -> [NIOSSLCertificate] {
    if let found = try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8)), !found.isEmpty { return found }
    throw problem(wanted: "certificate")
  }

  /// - Returns: a bundle with at least one certificate.
  func caBundle() throws(Problem) -> CABundle {
    let bundle = CABundle(PEMBlock.all(in: Array(text.utf8)))
    if bundle.entries.isEmpty { throw problem(wanted: "certificate") }
    return bundle
  }

  public func privateKey() throws(Problem) -> NIOSSLPrivateKey {
    if let key = try? NIOSSLPrivateKey(bytes: Array(text.utf8), format: .pem) { return key }
    if text.contains("ENCRYPTED") {
      throw Problem(
        description: "the private key is protected by a passphrase; remove the passphrase with `openssl pkey`")
    }
    // Go accepts a key with the wrong PEM label, so rewrite the BEGIN and END lines with each label in turn.
    for label in ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"] {
      let lines = text.split(whereSeparator: \.isNewline).map { line -> String in
        guard line.contains("PRIVATE KEY-----") else { return "\(line)\n" }
        let boundary = line.contains("BEGIN") ? "BEGIN" : "END"
        return "-----\(boundary) \(label)-----\n"
      }
      if let key = try? NIOSSLPrivateKey(bytes: Array(lines.joined().utf8), format: .pem) { return key }
    }
    throw problem(wanted: "private key")
  }

  private func problem(wanted: String) -> Problem {
    if text.isEmpty { return Problem(description: "the file is empty") }
    // 0x30 is the SEQUENCE tag, with which DER and PKCS#12 files begin.
    if text.utf8.first == 0x30, !text.contains("-----BEGIN ") {
      return Problem(description: "the file is binary, perhaps DER; convert it to PEM with `openssl`")
    }
    let kinds: [(marker: String, name: String)] = [
      ("CERTIFICATE REQUEST-----", "certificate signing request"), ("CERTIFICATE-----", "certificate"),
      ("PRIVATE KEY-----", "private key"), ("PUBLIC KEY-----", "public key"),
    ]
    if let found = kinds.first(where: { text.contains($0.marker) })?.name {
      if found == wanted { return Problem(description: "the \(wanted) in the file is damaged") }
      return Problem(description: "the file contains a \(found), but no \(wanted)")
    }
    return Problem(description: "the file contains no \(wanted) in PEM format")
  }
}
