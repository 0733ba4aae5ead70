import Essentials
import EtcdAPI
import TransportSecurity

/// A certificate that the cluster or this client depends on.
struct Certificate: Sendable {
  enum Use: String { case server, peer, client, authority }

  var use: Use
  /// The member that presents the certificate; nil for this client's own files.
  var member: String?
  var subject: String
  var issuer = ""
  /// True if its chain leads to a CA that this client trusts. This distinguishes two CAs with the same name.
  var isTrustedByClient = false
  var notBefore = Date.distantPast
  var notAfter: Date
  /// The host of the member's peer URL, if the certificate isn't valid for that host.
  var missingHost: String?
  var missingUsage: CertificateUsage?
  /// True for a CA in the chain of a server, peer or client certificate.
  var isIssuer = false
  /// The path of a client certificate that `--local` has found.
  var file: String?
}

extension Certificate {
  init(_ certificate: ParsedCertificate, use: Use, file: String? = nil) {
    self.init(
      use: use, subject: certificate.subject, issuer: certificate.issuer, notBefore: certificate.notBefore,
      notAfter: certificate.notAfter, file: file)
  }

  init(issuer: ParsedCertificate, use: Use, member: String?) {
    self.init(issuer, use: use)
    self.member = member
    isIssuer = true
  }

  /// The certificate that a port presents, and the CAs whose expiry would invalidate it.
  static func all(at port: MemberPort, in observation: Observation) -> [Certificate] {
    guard let chain = port.chain else { return [] }
    var issuers = chain.intermediates
    // List an expired root CA for each peer port, because it keeps that member from rejoining.
    if port.use == .peer, let anchor = chain.anchor, anchor.notAfter < observation.time {
      // Omit the CA if it is the leaf, or if no member was reached: perhaps only this client's copy has expired.
      if !observation.reached.isEmpty, anchor != chain.leaf { issuers.append(anchor) }
    }
    return [Certificate(leafOf: chain, at: port)]
      + issuers.map { Certificate(issuer: $0, use: port.use, member: port.member) }
  }

  private init(leafOf chain: CertificateChain, at port: MemberPort) {
    let certificate = chain.leaf
    self.init(certificate, use: port.use)
    member = port.member
    isTrustedByClient = chain.anchor != nil
    // Skip self-signed certificates, because members that use --peer-auto-tls don't verify each other's.
    guard use == .peer, !certificate.isSelfIssued else { return }
    if let host = try? EtcdURL(port.url).host, !certificate.matches(host: host) { missingHost = host }
    missingUsage = [.serverAuth, .clientAuth].first { !certificate.allows($0) }
  }
}
