import SwiftASN1

/// The subject or the issuer of a certificate.
struct DistinguishedName {
  /// The last common name, if there are several, as in Go.
  private(set) var commonName: String?
  private var values: [String] = []

  /// The common name, or all parts of the name if it has none.
  var text: String { commonName ?? (values.isEmpty ? "no name" : values.joined(separator: ", ")) }

  /// Reads the issuer and the subject of a certificate, which swift-nio-ssl doesn't provide.
  ///
  ///     Certificate = { { [0] version, serial, algorithm, issuer, validity, subject, … }, … }   each { } a SEQUENCE
  ///     issuer, subject = { ( { OID, text } )… }                                                each ( ) a SET
  static func read(certificate: [UInt8]) -> (issuer: DistinguishedName, subject: DistinguishedName)? {
    // Certificates of version 1 have no version field.
    let fields = ASN1Node.signedFields(of: certificate).filter { $0.identifier.tagClass == .universal }
    return fields.count > 4 ? (DistinguishedName(fields[2]), DistinguishedName(fields[4])) : nil
  }

  private init(_ name: ASN1Node) {
    for pair in name.children.flatMap(\.children).map(\.children) where pair.count == 2 {
      let text = String(decoding: pair[1].bytes, as: UTF8.self)
      if (try? ASN1ObjectIdentifier(derEncoded: pair[0])) == .NameAttributes.commonName { commonName = text }
      values.append(text)
    }
  }
}
