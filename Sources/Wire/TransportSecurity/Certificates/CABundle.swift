import SwiftASN1

/// The certificates in a file of CAs, each with the usages for which it is trusted.
struct CABundle {
  struct Entry {
    let certificate: ParsedCertificate
    var usages = CertificateUsage.allCases
  }

  private(set) var entries: [Entry] = []
  /// The line numbers at which unreadable certificates begin. As in etcd, they don't make the others unusable.
  private(set) var damagedLines: [Int] = []

  init(_ blocks: [PEMBlock]) {
    for block in blocks {
      let entry: Entry?
      switch block.label {
      case "CERTIFICATE", "X509 CERTIFICATE":
        entry = block.contents.flatMap(ParsedCertificate.init).map { Entry(certificate: $0) }
      case "TRUSTED CERTIFICATE":
        entry = block.contents.flatMap(Self.entry(withTrustSettings:))
      default: continue
      }
      if let entry {
        entries.append(entry)
      } else {
        damagedLines.append(block.line)
      }
    }
  }

  func certificates(trustedFor usage: CertificateUsage) -> [ParsedCertificate] {
    entries.filter { $0.usages.contains(usage) }.map(\.certificate)
  }

  /// Reads the output of `openssl x509 -trustout`: a certificate, followed by
  ///
  ///     { { trusted usage, … }?, [0] { rejected usage, … }?, … }
  private static func entry(withTrustSettings bytes: [UInt8]) -> Entry? {
    // Wrap both values in a sequence, because the parser reads only one top-level value.
    var sequence = DER.Serializer()
    sequence.appendConstructedNode(identifier: .sequence) { $0.serializeRawBytes(bytes) }
    guard let parts = try? DER.parse(sequence.serializedBytes).children,
      let certificate = parts.first.flatMap({ ParsedCertificate(Array($0.encodedBytes)) })
    else { return nil }
    var entry = Entry(certificate: certificate)
    guard let settings = parts.dropFirst().first else { return entry }
    func identifiers(in list: ASN1Node) -> [ASN1ObjectIdentifier] {
      list.children.compactMap { try? ASN1ObjectIdentifier(derEncoded: $0) }
    }
    if let trusted = settings.children.first(where: { $0.identifier == .sequence }) {
      entry.usages.removeAll { !$0.isAmong(identifiers(in: trusted)) }
    }
    if let rejected = settings[tag: 0] { entry.usages.removeAll { $0.isAmong(identifiers(in: rejected)) } }
    return entry
  }
}
