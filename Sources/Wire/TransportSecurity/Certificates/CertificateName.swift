import SwiftASN1

/// The subject or the issuer of a certificate.
///
///     Name = SEQUENCE OF SET OF SEQUENCE { OID, text }
struct CertificateName: Sendable {
  /// As in Go, two names are equal only if these bytes are.
  let encoded: ArraySlice<UInt8>
  /// The common name, or the last of several, as in Go. etcd uses it as the user name, so the decoding must match.
  private(set) var commonName: String?
  /// False if a part isn't valid text of its type.
  private(set) var isReadable = true
  private var values: [String] = []

  /// For messages: the common name, or all parts of the name if it has none.
  var text: String {
    if let commonName { return commonName.printable }
    return values.isEmpty ? "no name" : values.joined(separator: ", ").printable
  }

  init(_ name: ASN1Node) {
    encoded = name.encodedBytes
    for pair in name.children.flatMap(\.children) {
      guard let text = pair.children.dropFirst().first.flatMap(Self.text) else {
        isReadable = false
        continue
      }
      if pair.oid == .NameAttributes.commonName { commonName = text }
      values.append(text)
    }
  }

  private static func text(of value: ASN1Node) -> String? {
    let bytes = Array(value.bytes)
    func ascii(_ isAllowed: (Character) -> Bool) -> String? {
      let text = String(decoding: bytes, as: UTF8.self)
      return text.allSatisfy { $0.isASCII && isAllowed($0) } ? text : nil
    }
    switch value.identifier {
    case .utf8String: return String(validating: bytes, as: UTF8.self)
    case .printableString: return ascii { $0.isLetter || $0.isNumber || " '()+,-./:=?*&".contains($0) }
    case .ia5String: return ascii { _ in true }
    case .numericString: return ascii { $0.isNumber || $0 == " " }
    // Read as Latin-1, in which each byte is the code point of its character.
    case .teletexString: return String(decoding: bytes.map(UInt16.init), as: UTF16.self)
    case .bmpString where bytes.count.isMultiple(of: 2):
      var units = stride(from: 0, to: bytes.count, by: 2).map { UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]) }
      if units.last == 0 { units.removeLast() }  // Like Go, drop a terminating NUL.
      let isCharacter = { (unit: UInt16) in Unicode.Scalar(unit)?.properties.isNoncharacterCodePoint == false }
      return units.allSatisfy(isCharacter) ? String(decoding: units, as: UTF16.self) : nil
    default: return nil
    }
  }
}

extension String {
  /// The text with control characters replaced, because names in untrusted certificates end up in terminals and logs.
  var printable: String {
    String(UnicodeScalarView(unicodeScalars.map { $0.properties.generalCategory == .control ? "\u{FFFD}" : $0 }))
  }
}
