import SwiftASN1
import X509

/// The side of a connection that a certificate is for.
public enum CertificateUsage: Sendable, CaseIterable {
  case serverAuth, clientAuth

  private var identifier: ASN1ObjectIdentifier { [1, 3, 6, 1, 5, 5, 7, 3, self == .serverAuth ? 1 : 2] }

  func isAmong(_ identifiers: [ASN1ObjectIdentifier]) -> Bool {
    let anyUsage: ASN1ObjectIdentifier = [2, 5, 29, 37, 0]
    return identifiers.contains(anyUsage) || identifiers.contains(identifier)
  }
}

/// The extensions that decide whether Go's crypto/x509, and so etcd, accepts a certificate.
///
/// Basic constraints and usages are parsed by hand, because swift-certificates rejects some encodings that Go
/// accepts, such as an explicit default value, a path length without `CA:TRUE`, unused bits, or a duplicate usage.
struct CertificateExtensions: Sendable {
  /// `CA` in the basic constraints; nil without them.
  private(set) var isAuthority: Bool?
  /// The maximum number of intermediate CAs between this certificate and a leaf.
  private(set) var pathLength: Int?
  /// False if there are key usages, and keyCertSign isn't among them.
  private(set) var keyMaySignCertificates = true
  /// The extended key usages; empty if every usage is allowed.
  private var usages: [ASN1ObjectIdentifier] = []
  private(set) var alternativeNames: [GeneralName] = []
  private(set) var nameConstraints: NameConstraints?
  private(set) var policies = CertificatePolicies()
  /// An extension that is marked as critical, and that Go doesn't understand.
  private(set) var unknownCriticalOID: ASN1ObjectIdentifier?
  /// Why Go refuses to parse a certificate with these extensions; nil if it accepts them.
  private(set) var defect: String?

  /// - Parameter nodes: each `{ OID, critical?, OCTET STRING }`.
  init(_ nodes: [ASN1Node]) {
    var seen: Set<ASN1ObjectIdentifier> = []
    for node in nodes {
      let parts = node.children
      guard let oid = node.oid, let value = parts.last, value.identifier == .octetString else {
        defect = "has an invalid extension"
        return
      }
      let isCritical = parts.count > 2 && parts[1].bytes != [0]  // The optional BOOLEAN is present and isn't FALSE.
      do {
        let isUnderstood = try read(Certificate.Extension(oid: oid, critical: isCritical, value: value.bytes))
        if isCritical, !isUnderstood { unknownCriticalOID = oid }
        let isNew = seen.insert(oid).inserted
        if !isNew { defect = "has the extension \(oid) twice" }
      } catch {
        defect = "has an invalid extension \(oid)"
      }
    }
  }

  func allows(_ usage: CertificateUsage) -> Bool { usages.isEmpty || usage.isAmong(usages) }

  /// Stores an extension's values, and returns whether Go understands it. Throws if Go would reject it as invalid.
  private mutating func read(_ item: Certificate.Extension) throws -> Bool {
    switch item.oid {
    case .X509ExtensionID.basicConstraints:
      let parts = try item.sequence().children
      isAuthority = try parts.first { $0.identifier == .boolean }.map(Bool.init(derEncoded:)) ?? false
      pathLength = try parts.first { $0.identifier == .integer }.map { Int(clamping: try UInt(derEncoded: $0)) }
    case .X509ExtensionID.keyUsage:
      let bits = try ASN1BitString(derEncoded: item.value).bytes
      let keyCertSign: UInt8 = 0b100
      let isUnrestricted = bits.allSatisfy { $0 == 0 }
      keyMaySignCertificates = isUnrestricted || (bits[bits.startIndex] & keyCertSign) != 0
    case .X509ExtensionID.extendedKeyUsage:
      usages = try item.sequence().children.map(ASN1ObjectIdentifier.init(derEncoded:))
    case .X509ExtensionID.subjectAlternativeName:
      alternativeNames = try SubjectAlternativeNames(item).filter(\.isUnderstood)
      try require(alternativeNames.allSatisfy(\.isValidName))
      return !alternativeNames.isEmpty  // Go understands this extension only if it knows the kind of some name in it.
    case .X509ExtensionID.nameConstraints:
      let constraints = try NameConstraints(item)
      let subtrees = constraints.permittedSubtrees + constraints.excludedSubtrees
      try require(!subtrees.isEmpty && subtrees.allSatisfy(\.isValidConstraint))
      nameConstraints = constraints
      return subtrees.allSatisfy(\.isUnderstood)
    case .X509ExtensionID.subjectKeyIdentifier:
      _ = try SubjectKeyIdentifier(item)
      try require(!item.critical)
    case .X509ExtensionID.authorityKeyIdentifier, .X509ExtensionID.authorityInformationAccess:
      _ = try item.sequence()
      try require(!item.critical)
    // CRL distribution points. Only their syntax is checked, because etcd doesn't fetch revocation lists.
    case [2, 5, 29, 31]: _ = try item.sequence()
    default: return try policies.read(item)
    }
    return true
  }

  private func require(_ isValid: Bool) throws {
    if !isValid { throw ASN1Error.invalidASN1Object(reason: "Go refuses it") }
  }
}

extension Certificate.Extension {
  /// - Throws: if the value isn't a sequence.
  func sequence() throws -> ASN1Node {
    let node = try DER.parse(value)
    guard node.identifier == .sequence else { throw ASN1Error.unexpectedFieldType(node.identifier) }
    return node
  }
}
