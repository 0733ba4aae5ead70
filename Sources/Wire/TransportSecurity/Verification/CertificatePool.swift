/// Certificates by their subjects, for finding the possible issuers of another.
struct CertificatePool: Sendable {
  private var bySubject: [ArraySlice<UInt8>: [ParsedCertificate]] = [:]

  init(_ certificates: some Sequence<ParsedCertificate>) {
    for certificate in certificates where !contains(certificate) {
      bySubject[certificate.subjectName.encoded, default: []].append(certificate)
    }
  }

  var isEmpty: Bool { bySubject.isEmpty }

  func contains(_ certificate: ParsedCertificate) -> Bool {
    bySubject[certificate.subjectName.encoded, default: []].contains(certificate)
  }

  func possibleIssuers(of certificate: ParsedCertificate) -> [ParsedCertificate] {
    bySubject[certificate.issuerName.encoded] ?? []
  }
}
