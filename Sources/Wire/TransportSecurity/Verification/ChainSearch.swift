import X509

/// Looks for a chain from a leaf to a trusted certificate that satisfies all rules. There may be several candidates,
/// because CAs are renewed under the same name, and sign each other.
struct ChainSearch {
  private let trusted: TrustedCAs
  private let intermediates: CertificatePool
  private let rules: ChainRules
  /// Bounds the search, as in Go. A few dozen certificates that name each other would give too many chains to try.
  private var stepsLeft = 100
  /// The failure to report: the first broken rule, or else the last wrong signature (marked by `isUntrusted`).
  private var problem: ChainProblem?
  /// The certificate to name in an "unknown issuer" error: the last one visited that isn't self-issued.
  private var deadEnd: ParsedCertificate?

  /// - Returns: the chain, from the leaf to the trusted certificate.
  static func chain(
    from leaf: ParsedCertificate, through intermediates: CertificatePool, to trusted: TrustedCAs,
    _ rules: ChainRules
  ) throws(ChainProblem) -> [ParsedCertificate] {
    try rules.checkChainMember(leaf)
    if trusted.pool(for: rules.usage).contains(leaf) { return [leaf] }
    var search = ChainSearch(trusted: trusted, intermediates: intermediates, rules: rules)
    if let chain = search.complete([leaf]) { return chain }
    throw search.problem ?? search.unknownIssuerProblem(of: search.deadEnd ?? leaf)
  }

  /// Extends a partial chain, depth first, until it ends in a trusted certificate. Returns nil if that is impossible.
  private mutating func complete(_ chain: [ParsedCertificate]) -> [ParsedCertificate]? {
    let last = chain[chain.count - 1]
    if !last.isSelfIssued { deadEnd = last }
    for issuer in trusted.pool(for: rules.usage).possibleIssuers(of: last) {
      stepsLeft -= 1
      guard mayExtend(chain, by: issuer) else { continue }
      do {
        try rules.checkSignatures(in: chain + [issuer])
        try rules.checkAuthorities(in: chain + [issuer])
        return chain + [issuer]
      } catch {
        let hasFoundBrokenRule = problem?.isUntrusted == false
        if !hasFoundBrokenRule { problem = error }
      }
    }
    for issuer in intermediates.possibleIssuers(of: last) {
      stepsLeft -= 1
      guard mayExtend(chain, by: issuer) else { continue }
      if let fullChain = complete(chain + [issuer]) { return fullChain }
    }
    return nil
  }

  /// False if the search has run out of steps, or the same CA is already in the chain (RFC 4158, 5.2).
  private func mayExtend(_ chain: [ParsedCertificate], by issuer: ParsedCertificate) -> Bool {
    guard stepsLeft >= 0 else { return false }
    return !chain.contains {
      $0.subjectName.encoded == issuer.subjectName.encoded && $0.key.encoded == issuer.key.encoded
        && $0.extensions.alternativeNames == issuer.extensions.alternativeNames
    }
  }

  private func unknownIssuerProblem(of certificate: ParsedCertificate) -> ChainProblem {
    var remedy = "if you trust the CA '\(certificate.issuer)', pass its certificate with \(trusted.flag)"
    if !certificate.isSelfIssued {
      remedy += ". An intermediate CA's certificate belongs in the same file as the certificate that it signed"
    }
    var problem = ChainProblem(
      certificate, "is signed by '\(certificate.issuer)', which is not trusted here", remedy: remedy)
    problem.isUntrusted = true
    return problem
  }
}
