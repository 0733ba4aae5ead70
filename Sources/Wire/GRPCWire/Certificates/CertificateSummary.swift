import NIOSSL
import Platform

/// The parts of a certificate that error messages mention.
public struct CertificateSummary: Sendable {
  /// The common name, or the whole distinguished name if it has none.
  public let subject: String
  public let issuer: String
  /// The DNS names and IP addresses.
  public let names: [String]
  /// Seconds since 1970, like ``notAfter``.
  public let notBefore: time_t
  public let notAfter: time_t
  private let usages: ExtendedKeyUsages

  public init(_ certificate: NIOSSLCertificate) {
    let bytes = (try? certificate.toDERBytes()) ?? []
    let names = DistinguishedName.read(certificate: bytes)
    subject = names?.subject.text ?? "unknown"
    issuer = names?.issuer.text ?? "unknown"
    usages = ExtendedKeyUsages(certificate: bytes)
    notBefore = certificate.notValidBefore
    notAfter = certificate.notValidAfter
    self.names = certificate._subjectAlternativeNames().compactMap { name in
      switch name.nameType {
      case .dnsName: String(decoding: name.contents, as: UTF8.self)
      case .ipAddress: Self.address(Array(name.contents))
      default: nil
      }
    }
  }

  /// A text such as `expired on 2021-01-31` or `is valid only from 2031-01-31`; nil if the certificate is valid now.
  public func validityProblem(at now: time_t = time(nil)) -> String? {
    if now > notAfter { return "expired on \(Self.day(notAfter))" }
    if now < notBefore { return "is valid only from \(Self.day(notBefore))" }
    return nil
  }

  /// Why the certificate can't be used on this side of a connection; nil if it can.
  public func usageProblem(for usage: CertificateUsage) -> String? {
    usages.allow(usage) ? nil : "lacks the extended key usage \(usage)"
  }

  /// The reason for refusing a certificate that has no other problem.
  public var signerProblem: String { "is signed by '\(issuer)', which is not trusted here" }

  /// The date in UTC, such as `2021-01-31`.
  private static func day(_ time: time_t) -> String {
    var time = time
    var parts = tm()
    gmtime_r(&time, &parts)
    let (year, month, day) = (Int(parts.tm_year) + 1900, Int(parts.tm_mon) + 1, Int(parts.tm_mday))
    return "\(year)-\(month < 10 ? "0" : "")\(month)-\(day < 10 ? "0" : "")\(day)"
  }

  private static func address(_ bytes: [UInt8]) -> String? {
    switch bytes.count {
    case 4: return bytes.map(String.init).joined(separator: ".")
    case 16:
      return stride(from: 0, to: 16, by: 2)
        .map { String(UInt16(bytes[$0]) << 8 | UInt16(bytes[$0 + 1]), radix: 16) }.joined(separator: ":")
    default: return nil
    }
  }
}
