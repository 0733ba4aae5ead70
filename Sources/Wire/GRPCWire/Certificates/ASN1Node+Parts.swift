import SwiftASN1

extension ASN1Node {
  /// The parts of a sequence, a set or an explicit tag; none for other nodes.
  package var children: [ASN1Node] { if case .constructed(let nodes) = content { Array(nodes) } else { [] } }

  /// The content of a number, a string or a time; empty for other nodes.
  package var bytes: ArraySlice<UInt8> { if case .primitive(let bytes) = content { bytes } else { [] } }

  /// The fields of a certificate or a revocation list that its issuer has signed; none if the bytes are invalid.
  package static func signedFields(of bytes: [UInt8]) -> [ASN1Node] {
    // BER, because BoringSSL accepts some lengths that DER forbids.
    (try? BER.parse(bytes))?.children.first?.children ?? []
  }
}
