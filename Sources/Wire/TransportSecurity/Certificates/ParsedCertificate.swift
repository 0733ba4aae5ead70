import Essentials
import NIOSSL
import Platform
import SwiftASN1

/// An X.509 certificate, read as Go reads it.
///
/// swift-certificates' own type can't represent some certificates that etcd accepts, such as those signed with RSA-PSS.
///
///     Certificate = { { [0] version?, serial, algorithm, issuer, validity, subject, key, …, [3] extensions? },
///                     algorithm, signature }
public struct ParsedCertificate: Sendable, Equatable {
  /// The part that the issuer has signed.
  let signedBytes: ArraySlice<UInt8>
  /// True for X.509 version 3, which is the only version with extensions.
  let isVersion3: Bool
  let serial: ArraySlice<UInt8>
  let issuerName: CertificateName
  let subjectName: CertificateName
  public let notBefore: Date
  public let notAfter: Date
  let key: CertificateKey
  let signature: CertificateSignature
  let extensions: CertificateExtensions
  private let signatureAlgorithmsMatch: Bool

  /// The common name, or the whole distinguished name if it has none.
  public var subject: String { subjectName.text }
  public var commonName: String? { subjectName.commonName }
  public var issuer: String { issuerName.text }
  public var isSelfIssued: Bool { issuerName.encoded == subjectName.encoded }

  /// - Returns: nil if the bytes aren't a certificate in DER.
  public init?(_ der: [UInt8]) {
    guard let parts = try? DER.parse(der).children, parts.count == 3 else { return nil }
    let body = parts[0]
    // The untagged fields are the serial, algorithm, issuer, validity, subject and key.
    let fields = body.children.filter { $0.identifier.tagClass == .universal }
    guard fields.count == 6 else { return nil }
    let versionNode = body[tag: 0]?.children.first  // Absent in version 1.
    let validity = fields[3].children
    guard let version = try? versionNode.map({ try Int(derEncoded: $0) }) ?? 0, 0...2 ~= version,
      validity.count == 2, let notBefore = Self.date(validity[0]), let notAfter = Self.date(validity[1])
    else { return nil }
    signedBytes = body.encodedBytes
    isVersion3 = version == 2  // Versions are encoded starting from 0.
    serial = fields[0].bytes
    issuerName = CertificateName(fields[2])
    subjectName = CertificateName(fields[4])
    self.notBefore = notBefore
    self.notAfter = notAfter
    key = CertificateKey(fields[5])
    signature = CertificateSignature(algorithm: parts[1], value: parts[2])
    let extensionList = isVersion3 ? body[tag: 3]?.children.first : nil
    extensions = CertificateExtensions(extensionList?.children ?? [])
    signatureAlgorithmsMatch = fields[1].encodedBytes == parts[1].encodedBytes
  }

  public init?(_ certificate: NIOSSLCertificate) {
    guard let der = try? certificate.toDERBytes() else { return nil }
    self.init(der)
  }

  public static func == (left: Self, right: Self) -> Bool {
    left.signedBytes == right.signedBytes && left.signature.value.encodedBytes == right.signature.value.encodedBytes
  }

  /// Why Go refuses to parse this certificate, such as `has a negative serial number`; nil if there is no defect.
  var defect: String? {
    if let firstByte = serial.first, firstByte >= 0x80 { return "has a negative serial number" }
    if !signatureAlgorithmsMatch { return "specifies two different signature algorithms" }
    if !subjectName.isReadable || !issuerName.isReadable { return "has a subject or issuer that isn't valid text" }
    return key.defect ?? extensions.defect
  }

  /// A text such as `expired on 2021-01-31` or `is not valid until 2031-01-31`; nil if the certificate is valid now.
  func validityProblem(at now: Date = Date()) -> String? {
    if now > notAfter { return "expired on \(Self.day(notAfter))" }
    if now < notBefore { return "is not valid until \(Self.day(notBefore))" }
    return nil
  }

  /// The date in UTC, such as `2021-01-31`.
  private static func day(_ date: Date) -> String { date.formatted(.iso8601.year().month().day()) }

  private static func date(_ node: ASN1Node) -> Date? {
    let utc: (year: Int, month: Int, day: Int, hour: Int, minute: Int, second: Int)
    if let time = try? UTCTime(derEncoded: node) {
      utc = (time.year, time.month, time.day, time.hours, time.minutes, time.seconds)
    } else if let time = try? GeneralizedTime(derEncoded: node) {
      utc = (time.year, time.month, time.day, time.hours, time.minutes, time.seconds)
    } else {
      return nil
    }
    var parts = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (Int32(utc.year - 1900), Int32(utc.month - 1), Int32(utc.day))
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (Int32(utc.hour), Int32(utc.minute), Int32(utc.second))
    return Date(timeIntervalSince1970: Double(timegm(&parts)))
  }
}

// Individual checks for a diagnosis. Only ``CertificateVerifier`` decides whether a certificate is accepted.
extension ParsedCertificate {
  public func matches(host: String) -> Bool { AllowedName(host).isIn(self) }

  public func allows(_ usage: CertificateUsage) -> Bool { extensions.allows(usage) }

  func isSigned(by authority: ParsedCertificate) -> Bool {
    signature.isValid(for: signedBytes, by: authority.key)
  }
}
