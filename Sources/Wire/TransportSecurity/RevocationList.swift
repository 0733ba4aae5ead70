import Essentials
import GRPCWire
import SwiftASN1

/// The serial numbers of revoked certificates (RFC 5280). Like etcd, it doesn't check the signature and dates of the list,
/// and ignores which authority issued a certificate.
///
///     CertificateList = { { version?, algorithm, issuer, thisUpdate, nextUpdate?, { { serial, date, … } … }?, … }, … }
struct RevocationList: Sendable {
  /// The serial numbers without leading zeros.
  private let serials: Set<[UInt8]>

  /// Reads a list in DER, or one or more lists in PEM.
  ///
  /// - Returns: nil for other files.
  init?(_ bytes: [UInt8]) {
    let lists = Self.isPEM(bytes) ? Self.bodies(of: bytes) : [bytes]
    guard !lists.isEmpty else { return nil }
    var serials: Set<[UInt8]> = []
    for list in lists {
      guard let found = Self.serials(in: list) else { return nil }
      serials.formUnion(found)
    }
    self.serials = serials
  }

  func contains(serial: [UInt8]) -> Bool { serials.contains(Self.trimmed(serial[...])) }

  private static func serials(in der: [UInt8]) -> [[UInt8]]? {
    let fields = ASN1Node.signedFields(of: der).drop { $0.identifier == .integer }
    let rest = fields.dropFirst(2)
    guard fields.prefix(2).allSatisfy({ $0.identifier == .sequence }), rest.first.map(isTime) == true else {
      return nil
    }
    guard let revoked = rest.drop(while: isTime).first, revoked.identifier == .sequence else { return [] }
    var serials: [[UInt8]] = []
    for entry in revoked.children {
      guard let serial = entry.children.first, serial.identifier == .integer else { return nil }
      serials.append(trimmed(serial.bytes))
    }
    return serials
  }

  private static func isTime(_ node: ASN1Node) -> Bool {
    node.identifier == .utcTime || node.identifier == .generalizedTime
  }

  private static func trimmed(_ number: ArraySlice<UInt8>) -> [UInt8] { Array(number.drop { $0 == 0 }) }

  // MARK: PEM

  // `PEMDocument` refuses lines that are indented or not 64 characters long, which Go accepts.
  private static func isPEM(_ bytes: [UInt8]) -> Bool {
    bytes.prefix(1024).contains(UInt8(ascii: "-")) && String(decoding: bytes, as: UTF8.self).contains("-----BEGIN ")
  }

  private static func bodies(of bytes: [UInt8]) -> [[UInt8]] {
    var bodies: [[UInt8]] = []
    var base64: String?
    for line in String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline) {
      switch line.drop(while: \.isWhitespace) {
      case "-----BEGIN X509 CRL-----": base64 = ""
      case "-----END X509 CRL-----":
        if let text = base64, let data = Data(base64Encoded: text) { bodies.append(Array(data)) }
        base64 = nil
      case let text: base64? += text
      }
    }
    return bodies
  }
}
