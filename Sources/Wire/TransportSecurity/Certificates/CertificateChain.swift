import Essentials

/// A certificate and the CAs that it depends on, whether valid or not. The chain expires when any of them does.
///
/// This is for a diagnosis. Only ``CertificateVerifier`` decides whether a chain is accepted.
public struct CertificateChain: Sendable {
  public let leaf: ParsedCertificate
  /// The CAs that were presented with the leaf and are needed, from its issuer upwards.
  public private(set) var intermediates: [ParsedCertificate] = []
  /// The trusted CA at the top of the chain; nil if the chain leads to none.
  public private(set) var anchor: ParsedCertificate?

  /// Limits the certificates to consider, because each costs a signature check. Real chains are far shorter.
  private static let candidatesMax = 16

  /// - Parameters:
  ///   - presented: the leaf, and then other certificates in any order.
  ///   - known: the CAs that this side trusts.
  /// - Returns: nil if no certificate was presented.
  public init?(_ presented: [ParsedCertificate], known: [ParsedCertificate]) {
    guard let leaf = presented.first else { return nil }
    self.leaf = leaf
    // Ignore presented roots, because the verifying side uses its own copy, which may have been renewed.
    var candidates = presented.dropFirst().prefix(Self.candidatesMax).filter { !$0.isSelfIssued }
    var top = leaf
    while true {
      anchor = Self.issuer(of: top, among: known)
      guard let presentedIssuer = Self.issuer(of: top, among: candidates) else { return }
      // Stop at a known root. At a known intermediate, stop only if it expires later than the presented copy.
      if let anchor, anchor.notAfter > presentedIssuer.notAfter || anchor.isSelfIssued { return }
      intermediates.append(presentedIssuer)
      candidates.removeAll { $0 == presentedIssuer }
      top = presentedIssuer
    }
  }

  /// The issuer that expires last. During a renewal a CA has two certificates, and the later one keeps the chain valid.
  private static func issuer(of certificate: ParsedCertificate, among all: [ParsedCertificate]) -> ParsedCertificate? {
    let issuers = all.filter {
      $0.subjectName.encoded == certificate.issuerName.encoded && certificate.isSigned(by: $0)
    }
    return issuers.max { $0.notAfter < $1.notAfter }
  }
}
