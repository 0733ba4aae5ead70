import Essentials
import GoText
import X509

/// Go's rules for a chain of certificates.
struct ChainRules {
  let usage: CertificateUsage
  let revocations: RevocationList?
  let now: Date

  /// The rules for every certificate that the other side presents, even if the chain doesn't need it.
  func checkPresented(_ certificate: ParsedCertificate) throws(ChainProblem) {
    try checkWellFormed(certificate)
    guard let revocations, revocations.contains(certificate) else { return }
    let serial = certificate.serial.drop { $0 == 0 }.map { $0.hexadecimal(digits: 2) }.joined()
    throw ChainProblem(certificate, "is revoked (serial \(serial))", remedy: replacementAdvice(certificate))
  }

  /// The rules for every certificate of a chain, the trusted one included.
  func checkChainMember(_ certificate: ParsedCertificate) throws(ChainProblem) {
    try checkWellFormed(certificate)
    if let problem = certificate.validityProblem(at: now) {
      let isNotYetValid = now < certificate.notBefore
      let action = isNotYetValid ? "wait until the certificate becomes valid" : "renew '\(certificate.subject)'"
      throw ChainProblem(certificate, problem, remedy: "\(action), or correct this machine's clock")
    }
    if !certificate.extensions.allows(usage) {
      throw ChainProblem(
        certificate, "lacks the extended key usage \(usage)",
        remedy: replacementAdvice(certificate, "that has this usage"))
    }
    if let oid = certificate.extensions.unknownCriticalOID {
      throw ChainProblem(
        certificate, "has the critical extension \(oid), which etcd doesn't understand",
        remedy: replacementAdvice(certificate, "in which this extension isn't critical"))
    }
    try checkKey(of: certificate)
  }

  /// Verifies the signatures, starting at the trusted end, so that no time is spent on keys that an attacker chose.
  ///
  /// - Parameter chain: from a leaf to a trusted certificate, in which each certificate names the next as its issuer.
  func checkSignatures(in chain: [ParsedCertificate]) throws(ChainProblem) {
    for (certificate, issuer) in zip(chain, chain.dropFirst()).reversed() {
      if let problem = certificate.signature.problem {
        throw ChainProblem(certificate, problem, remedy: replacementAdvice(certificate, "that is signed with SHA-256"))
      }
      try checkKey(of: issuer)
      if certificate.signature.isValid(for: certificate.signedBytes, by: issuer.key) { continue }
      var problem = ChainProblem(
        certificate,
        "is signed by a CA named '\(issuer.subject)', but the local CA certificate with that name has a different key",
        remedy: "use the same CA certificate '\(issuer.subject)' on both sides, or "
          + replacementAdvice(certificate, "from the trusted CA")
      )
      problem.isUntrusted = true
      throw problem
    }
  }

  /// Checks that each CA is valid, and was allowed to issue the certificates below it.
  /// - Parameter chain: from a leaf to a trusted certificate, with valid signatures.
  func checkAuthorities(in chain: [ParsedCertificate]) throws(ChainProblem) {
    let leaf = chain[0]
    for (index, authority) in chain.enumerated().dropFirst() {
      try checkChainMember(authority)
      let extensions = authority.extensions
      // Certificates before version 3 have no CA flag. Go accepts one as a CA only at the trusted end of the chain.
      let isAuthority = extensions.isAuthority ?? (!authority.isVersion3 && index == chain.count - 1)
      guard isAuthority, extensions.keyMaySignCertificates else {
        throw ChainProblem(
          authority,
          "is not allowed to sign certificates: it lacks \(isAuthority ? "the key usage keyCertSign" : "CA:TRUE")",
          remedy: replacementAdvice(leaf, "issued by a valid CA"))
      }
      let intermediatesBelow = index - 1
      if let limit = extensions.pathLength, intermediatesBelow > limit {
        throw ChainProblem(
          authority, "allows \(limit) intermediate CAs below it, but the chain has \(intermediatesBelow)",
          remedy: replacementAdvice(leaf, "with a shorter chain"))
      }
      guard let constraints = extensions.nameConstraints else { continue }
      for certificate in chain[..<index] {
        guard let name = certificate.extensions.alternativeNames.first(where: { !$0.isAllowed(by: constraints) })
        else { continue }
        throw ChainProblem(
          certificate, "has the name '\(name.text)', which the name constraints of '\(authority.subject)' forbid",
          remedy: replacementAdvice(certificate, "without this name"))
      }
    }
    guard CertificatePolicies.areMet(in: chain) else {
      throw ChainProblem(
        leaf, "lacks a certificate policy that its chain requires",
        remedy: replacementAdvice(leaf, "that has the required policy"))
    }
  }

  private func checkWellFormed(_ certificate: ParsedCertificate) throws(ChainProblem) {
    if let defect = certificate.defect {
      throw ChainProblem(certificate, defect, remedy: replacementAdvice(certificate, "that doesn't have this defect"))
    }
  }

  private func checkKey(of certificate: ParsedCertificate) throws(ChainProblem) {
    if let weakness = certificate.key.weakness {
      throw ChainProblem(
        certificate, weakness, remedy: replacementAdvice(certificate, "with a key of 2048 bits or more"))
    }
  }

  /// The remedy of replacing a certificate, optionally with a requirement for the new one.
  private func replacementAdvice(_ certificate: ParsedCertificate, _ requirement: String? = nil) -> String {
    guard let requirement else { return "replace '\(certificate.subject)' with a new certificate" }
    return "replace '\(certificate.subject)' with a new certificate \(requirement)"
  }
}
