import Essentials
import EtcdAPI

/// Decides whether to accept the certificates that a client, a peer or a server presents, by the same rules as Go and
/// etcd. BoringSSL only checks that the other side has the private key of the leaf certificate.
public struct CertificateVerifier: Sendable {
  /// For messages: `the server`, `the client` or `the peer`.
  private let owner: String
  private let usage: CertificateUsage
  private let trusted: TrustedCAs
  var revocations: RevocationList?
  /// Why the revocation list can't be read. As in etcd, every certificate is then refused, because it may be revoked.
  var revocationListError: EtcdError?
  /// The host that was dialled, as the user gave it; never the address that it resolved to.
  public var host: String?
  /// The remedy to suggest, besides replacing the certificate, if the certificate isn't valid for ``host``.
  public var remedyForHost = "change the URL to use a host name that the certificate lists"
  /// The certificate must contain one of the host names, and have one of the common names. Empty lists allow all.
  var allowedHostnames = AllowList()
  var allowedCommonNames = AllowList()

  struct AllowList {
    var names: [String] = []
    var flag = ""  // The flag that sets the names, for error messages.

    fileprivate var text: String { names.map { "'\($0)'" }.joined(separator: " or ") }
    fileprivate var remedy: String {
      "use a certificate with an allowed name or, if you trust this certificate, add its name to \(flag)"
    }
  }

  public init(of owner: String, for usage: CertificateUsage, trusting trusted: TrustedCAs) {
    self.owner = owner
    self.usage = usage
    self.trusted = trusted
  }

  /// - Parameter presented: the other side's own certificate, then any intermediate CAs, in DER.
  /// - Returns: the chain, from the other side's own certificate to a trusted one.
  @discardableResult
  public func verify(_ presented: [[UInt8]]) throws(CertificateRefusal) -> [ParsedCertificate] {
    let certificates = presented.compactMap(ParsedCertificate.init)
    guard let leaf = certificates.first, certificates.count == presented.count else {
      throw CertificateRefusal(
        cause: "\(owner) presented a certificate that isn't valid DER", remedy: "reissue the certificate")
    }
    do throws(ChainProblem) {
      if let problem = revocationListError {
        throw ChainProblem(
          leaf, "may be revoked: \(problem.message): \(problem.cause ?? "")",
          remedy: "replace the CRL file with a complete, valid CRL")
      }
      let rules = ChainRules(usage: usage, revocations: revocations, now: Date())
      for certificate in certificates { try rules.checkPresented(certificate) }
      let chain = try ChainSearch.chain(
        from: leaf, through: CertificatePool(certificates.dropFirst()), to: trusted, rules)
      try checkNames(of: leaf)
      return chain
    } catch {
      throw error.refusal(of: leaf, shownBy: owner)
    }
  }

  private func checkNames(of leaf: ParsedCertificate) throws(ChainProblem) {
    if let host, !AllowedName(host).isIn(leaf) {
      let replace =
        "replace '\(leaf.subject)' with a certificate that has '\(host)' among its subject alternative names (SANs)"
      throw ChainProblem(
        leaf, leaf.mismatch(with: "'\(host)'"), remedy: leaf.hosts.isEmpty ? replace : "\(remedyForHost), or \(replace)"
      )
    }
    let hostnames = allowedHostnames.names
    if !hostnames.isEmpty, !hostnames.contains(where: { AllowedName($0).isIn(leaf) }) {
      throw ChainProblem(leaf, leaf.mismatch(with: allowedHostnames.text), remedy: allowedHostnames.remedy)
    }
    // Compare bytes, because Swift treats canonically equivalent strings as equal.
    let commonNames = allowedCommonNames.names
    let leafName = (leaf.subjectName.commonName ?? "").utf8
    if !commonNames.isEmpty, !commonNames.contains(where: { $0.utf8.elementsEqual(leafName) }) {
      throw ChainProblem(leaf, "lacks the common name \(allowedCommonNames.text)", remedy: allowedCommonNames.remedy)
    }
  }
}
