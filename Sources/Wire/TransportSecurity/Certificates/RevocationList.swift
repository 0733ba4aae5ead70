import DiskIO
import EtcdAPI
import SwiftASN1

/// The serial numbers of revoked certificates (RFC 5280). Like etcd, this type doesn't check the signature and dates of
/// the list, and ignores which CA issued a certificate.
///
///     CertificateList = { { version?, algorithm, issuer, thisUpdate, nextUpdate?, { { serial, date, … } … }?, … }, … }
struct RevocationList: Sendable {
  /// The serial numbers without leading zeros.
  private let serials: Set<[UInt8]>

  /// - Throws: an error that names the file, if it can't be used.
  init(file: String, from flag: String) throws(EtcdError) {
    var cause = "the file contains no valid certificate revocation list (CRL) in PEM or DER format"
    do throws(DiskError) {
      if let list = RevocationList(try PosixDisk().read(file, limit: .standard)) {
        self = list
        return
      }
    } catch {
      cause = error.systemText
    }
    throw EtcdError(
      .invalidArgument, "cannot use '\(file)'", cause: cause,
      remedy: "set \(flag) to a complete CRL file that the current user can read")
  }

  /// Reads a list in DER, or one or more lists in PEM.
  ///
  /// - Returns: nil for other files, and if one of the lists is damaged.
  init?(_ bytes: [UInt8]) {
    let blocks = PEMBlock.contents(labelled: "X509 CRL", in: bytes)
    let text = String(decoding: bytes, as: UTF8.self).utf8
    // `blocks` omits damaged lists, so detect them by counting the markers.
    let areAllIntact = ["BEGIN X509 CRL", "END X509 CRL"].allSatisfy { text.ranges(of: $0.utf8).count == blocks.count }
    guard areAllIntact else { return nil }
    var serials: Set<[UInt8]> = []
    for list in blocks.isEmpty ? [bytes] : blocks {
      guard let listSerials = Self.serials(in: list) else { return nil }
      serials.formUnion(listSerials)
    }
    self.serials = serials
  }

  func contains(_ certificate: ParsedCertificate) -> Bool {
    serials.contains(Self.withoutLeadingZeros(certificate.serial))
  }

  private static func serials(in der: [UInt8]) -> [[UInt8]]? {
    // Allow up to two trailing bytes, such as a line break, because Go ignores what follows the list.
    let root = (0...2).lazy.compactMap { try? BER.parse(der.dropLast($0)) }.first
    // Skip the optional version. The algorithm and the issuer come next, followed by one or two times.
    let fields = (root?.children.first?.children ?? []).drop { $0.identifier == .integer }
    let rest = fields.dropFirst(2)
    let hasAlgorithmAndIssuer = fields.prefix(2).allSatisfy { $0.identifier == .sequence }
    guard hasAlgorithmAndIssuer, let thisUpdate = rest.first, isTime(thisUpdate) else { return nil }
    // The revoked certificates come after the times. An empty list omits that field.
    guard let revoked = rest.drop(while: isTime).first, revoked.identifier == .sequence else { return [] }
    var serials: [[UInt8]] = []
    for entry in revoked.children {
      guard let serial = entry.children.first, serial.identifier == .integer else { return nil }
      serials.append(withoutLeadingZeros(serial.bytes))
    }
    return serials
  }

  private static func isTime(_ node: ASN1Node) -> Bool {
    node.identifier == .utcTime || node.identifier == .generalizedTime
  }

  private static func withoutLeadingZeros(_ number: ArraySlice<UInt8>) -> [UInt8] { Array(number.drop { $0 == 0 }) }
}
