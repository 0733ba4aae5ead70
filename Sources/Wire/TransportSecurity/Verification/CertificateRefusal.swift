/// Why a certificate is refused, and what to do about it.
public struct CertificateRefusal: Error, CustomStringConvertible {
  /// Names the certificate: `the client's certificate 'joe' expired on 2021-01-31`.
  public let cause: String
  public let remedy: String
  /// True if the certificate may be valid, and only its CA is unknown.
  public var isUntrusted = false

  public var description: String { cause }
}

/// What is wrong with one certificate of a chain.
struct ChainProblem: Error {
  let certificate: ParsedCertificate
  /// The end of a sentence about the certificate: `expired on 2021-01-31`.
  let text: String
  let remedy: String
  var isUntrusted = false

  init(_ certificate: ParsedCertificate, _ text: String, remedy: String) {
    self.certificate = certificate
    self.text = text
    self.remedy = remedy
  }

  /// - Parameters:
  ///   - leaf: the first certificate of the chain.
  ///   - owner: such as `the server`.
  func refusal(of leaf: ParsedCertificate, shownBy owner: String) -> CertificateRefusal {
    let shown = "\(owner)'s certificate '\(leaf.subject)'"
    let subject = certificate == leaf ? shown : "in the chain of \(shown), the certificate '\(certificate.subject)'"
    return CertificateRefusal(cause: "\(subject) \(text)", remedy: remedy, isUntrusted: isUntrusted)
  }
}
