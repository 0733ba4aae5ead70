import Essentials
import EtcdAPI
import EtcdClient
import Keyspace
import TransportSecurity

/// A port of a member, as a new connection finds it.
struct MemberPort: Sendable {
  var url: String
  var use: Certificate.Use
  var member: String
  var state = RemoteEtcd.PortState.silent

  var isOpen: Bool { if case .open = state { true } else { false } }
  fileprivate var chain: CertificateChain? { if case .open(let chain) = state { chain } else { nil } }
}

/// A certificate that the cluster or this client depends on.
struct Certificate: Sendable {
  enum Use: String { case server, peer, client, authority }

  var use: Use
  /// Nil for this client's own files.
  var member: String?
  var subject: String
  var issuer = ""
  /// Tells two authorities of one name apart.
  var isFromOwnAuthority = false
  var start = Date.distantPast
  var end: Date
  /// The host of its port, if the certificate doesn't name it.
  var missingHost: String?
  var missingUsage: CertificateUsage?
  /// True for a CA in the chain of a server, peer or client certificate.
  var isIssuer = false
}

extension Examiner {
  /// Connects anew to every peer port, and to every client port with TLS. Open connections outlive a certificate and an
  /// address, so only a new one shows what a restart would find.
  func ports(of seen: Observation, within timeout: Duration) async -> [MemberPort] {
    guard let remote else { return [] }
    // An address that leads to someone else says nothing about the member.
    let own = seen.probes.filter { $0.header == nil || seen.isOwnAnswer($0) }
    let peers = seen.members.filter { member in own.contains { $0.member?.id == member.id } }.compactMap { member in
      member.peerUrls.first.map { MemberPort(url: $0, use: .peer, member: member.title) }
    }
    let servers = own.filter { $0.member?.name != "" && $0.wasAsked }.map {
      MemberPort(url: $0.endpoint, use: .server, member: $0.name)
    }
    let asked = (servers + peers).filter { remote.usesTLS(at: $0.url) || $0.use == .peer && seen.members.count > 1 }
    return await askAll(asked) { port in
      var port = port
      port.state = await remote.state(ofPort: port.url, within: timeout)
      return port
    }
  }

  /// A member that runs now may have been down when its port was tried.
  func retryingRefused(_ ports: [MemberPort], within timeout: Duration) async -> [MemberPort] {
    guard let remote else { return ports }
    return await askAll(ports) { port in
      guard case .refused = port.state else { return port }
      var again = port
      again.state = await remote.state(ofPort: port.url, within: timeout)
      // A distant port may need longer to refuse.
      if case .silent = again.state { return port }
      return again
    }
  }

  /// Adds the ports, their certificates, and those of this client and its authority.
  func add(_ ports: [MemberPort], to seen: inout Observation) {
    // The time comes after the handshakes, or a certificate that was renewed meanwhile would seem not valid yet.
    (seen.ports, seen.time) = (ports, .now)
    guard let remote, ports.contains(where: { remote.usesTLS(at: $0.url) }) else { return }
    let ownChain = remote.ownChain
    seen.certificates = ports.flatMap { Certificate.all(at: $0, in: seen) }
    if let ownChain {
      seen.certificates.append(Certificate(ownChain.leaf, use: .client))
      seen.certificates += ownChain.intermediates.map { Certificate(issuer: $0, use: .client, member: nil) }
    }
    // A bundle may keep CAs that are no longer in use.
    let anchors = (ports.map(\.chain) + [ownChain]).compactMap { $0?.anchor }
    var used = remote.authorities.filter(anchors.contains)
    if used.isEmpty, let latest = remote.authorities.max(by: { $0.notAfter < $1.notAfter }) { used = [latest] }
    seen.certificates += used.map { Certificate($0, use: .authority) }
  }

  /// The ports with TLS that gave no answer.
  func uncheckedPorts(of seen: Observation) -> [Omission] {
    seen.ports.filter { remote?.usesTLS(at: $0.url) == true }.compactMap { port in
      switch port.state {
      case .open, .failsHandshake: nil
      case .refused, .silent: Omission(.certificates, of: port.member, "no TLS handshake at the \(port.use) port")
      }
    }
  }
}

extension Certificate {
  fileprivate init(_ certificate: ParsedCertificate, use: Use) {
    self.init(
      use: use, subject: certificate.subject, issuer: certificate.issuer, start: certificate.notBefore,
      end: certificate.notAfter)
  }

  fileprivate init(issuer: ParsedCertificate, use: Use, member: String?) {
    self.init(issuer, use: use)
    self.member = member
    isIssuer = true
  }

  /// A port's own certificate, and the CAs with which it expires.
  fileprivate static func all(at port: MemberPort, in seen: Observation) -> [Certificate] {
    guard let chain = port.chain else { return [] }
    var issuers = chain.intermediates
    // A CA of --cacert is reported once for all ports. But when it has expired, it also keeps each member from rejoining.
    // If no member was reached, only this client's copy may be out of date.
    if port.use == .peer, let anchor = chain.anchor, anchor.notAfter < seen.time, !seen.reached.isEmpty,
      anchor != chain.leaf
    {
      issuers.append(anchor)
    }
    return [Certificate(leafOf: chain, at: port)]
      + issuers.map { Certificate(issuer: $0, use: port.use, member: port.member) }
  }

  private init(leafOf chain: CertificateChain, at port: MemberPort) {
    let certificate = chain.leaf
    self.init(certificate, use: port.use)
    member = port.member
    isFromOwnAuthority = chain.anchor != nil
    // With --peer-auto-tls, members sign their own certificates and check none.
    guard use == .peer, !certificate.isSelfIssued else { return }
    missingHost = (try? EtcdURL(port.url).host).flatMap { certificate.names($0) ? nil : $0 }
    missingUsage = [.serverAuth, .clientAuth].first { !certificate.allows($0) }
  }
}
