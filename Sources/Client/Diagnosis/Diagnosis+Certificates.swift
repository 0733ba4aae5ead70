import Essentials

extension Diagnosis {
  /// When one of the certificates that were checked expires.
  package struct CertificateExpiry: Sendable {
    /// The member that presents the certificate; nil for this client's own files.
    package let member: String?
    /// `server`, `peer`, `client` or `authority`.
    package let use: String
    package let subject: String
    package let time: Date
  }

  /// The expiry of each certificate, soonest first.
  package var certificateExpiries: [CertificateExpiry] {
    sortedCertificates.map {
      CertificateExpiry(
        member: $0.member, use: $0.isIssuer ? "authority" : $0.use.rawValue, subject: $0.subject, time: $0.notAfter)
    }
  }

  /// One line for each day on which certificates expire.
  package var certificateExpiryLines: [String] {
    Dictionary(grouping: sortedCertificates, by: \.expiryDate).sorted { $0.key < $1.key }.map { day, certificates in
      let ofMembers = [Certificate.Use.server, .peer].compactMap { use -> String? in
        let names = certificates.filter { $0.use == use && !$0.isIssuer }.compactMap(\.member).sorted()
        if names.isEmpty { return nil }
        let noun = names.count == 1 ? "certificate" : "certificates"
        return "the \(use) \(noun) of \(proseList(names))"
      }
      let others = certificates.filter { $0.member == nil || $0.isIssuer }.map(\.title)
      return "  \(day)  \((ofMembers + others).joined(separator: "; "))"
    }
  }

  private var sortedCertificates: [Certificate] { observation.certificates.sorted { $0.notAfter < $1.notAfter } }
}
