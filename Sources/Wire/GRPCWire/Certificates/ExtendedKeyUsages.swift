import SwiftASN1

/// The side of a connection that a certificate is for.
public enum CertificateUsage: Sendable {
  case serverAuth, clientAuth

  package var identifier: ASN1ObjectIdentifier { [1, 3, 6, 1, 5, 5, 7, 3, self == .serverAuth ? 1 : 2] }
}

/// The uses to which a certificate is limited.
struct ExtendedKeyUsages: Sendable {
  private static let extensionID: ASN1ObjectIdentifier = [2, 5, 29, 37]
  private static let anyUsage: ASN1ObjectIdentifier = [2, 5, 29, 37, 0]

  /// Empty if there is no limit.
  private var listed: [ASN1ObjectIdentifier] = []

  ///     Certificate = { { …, [3] { { OID, critical?, OCTET STRING ( { OID… } ) }… } }, … }
  init(certificate: [UInt8]) {
    let tag = ASN1Identifier(tagWithNumber: 3, tagClass: .contextSpecific)
    let extensions = ASN1Node.signedFields(of: certificate).first { $0.identifier == tag }?.children.first
    for parts in extensions?.children.map(\.children) ?? [] where parts.count > 1 {
      guard (try? ASN1ObjectIdentifier(derEncoded: parts[0])) == Self.extensionID else { continue }
      listed += (try? DER.sequence(identifier: .sequence, rootNode: DER.parse(parts.last!.bytes))) ?? []
    }
  }

  func allow(_ usage: CertificateUsage) -> Bool {
    listed.isEmpty || listed.contains(Self.anyUsage) || listed.contains(usage.identifier)
  }
}
