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
  fileprivate var certificate: ParsedCertificate? { if case .open(let shown) = state { shown } else { nil } }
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
    let shown = ports.compactMap { port in port.certificate.map { Certificate($0, at: port, remote.authorities) } }
    // A bundle may keep authorities that are no longer in use.
    let issuers = Set((ports.map(\.certificate) + [remote.ownCertificate]).compactMap { $0?.issuer })
    let used = Dictionary(grouping: remote.authorities.filter { issuers.contains($0.subject) }, by: \.subject)
    let groups = used.isEmpty ? [remote.authorities] : used.sorted { $0.key < $1.key }.map(\.value)
    seen.certificates =
      shown + (remote.ownCertificate.map { [Certificate($0, use: .client)] } ?? [])
      + groups.compactMap { $0.max { $0.notAfter < $1.notAfter } }.map { Certificate($0, use: .authority) }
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

  fileprivate init(_ certificate: ParsedCertificate, at port: MemberPort, _ authorities: [ParsedCertificate]) {
    self.init(certificate, use: port.use)
    member = port.member
    isFromOwnAuthority = authorities.contains { $0.subject == issuer && certificate.isSigned(by: $0) }
    // With --peer-auto-tls, members sign their own certificates and check none.
    guard use == .peer, !certificate.isSelfIssued else { return }
    missingHost = (try? EtcdURL(port.url).host).flatMap { certificate.names($0) ? nil : $0 }
    missingUsage = [.serverAuth, .clientAuth].first { !certificate.allows($0) }
  }
}
