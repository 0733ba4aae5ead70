import EtcdClient
import Keyspace
import TransportSecurity

extension Examiner {
  /// The certificates of this client, of its authority, and of each port with TLS. Open connections outlive them, so only
  /// a new handshake shows their end.
  func certificates(of seen: Observation, within timeout: Duration) async -> [Certificate] {
    guard let remote else { return [] }
    let ports = seen.tlsPorts(remote)
    let shown = await askAll(ports) { await remote.certificate(at: $0.url, within: timeout) }
    var found = zip(ports, shown).compactMap { port, certificate in
      certificate.map { Certificate($0, use: port.use, member: port.member) }
    }
    guard !ports.isEmpty else { return [] }
    if let own = remote.ownCertificate { found.append(Certificate(own, use: .client)) }
    // A bundle may keep authorities that are no longer in use.
    let issuers = Set((shown + [remote.ownCertificate]).compactMap { $0?.issuer })
    let used = Dictionary(grouping: remote.authorities.filter { issuers.contains($0.subject) }, by: \.subject)
    let groups = used.isEmpty ? [remote.authorities] : used.sorted { $0.key < $1.key }.map(\.value)
    return found + groups.compactMap { $0.max { $0.notAfter < $1.notAfter } }.map { Certificate($0, use: .authority) }
  }

  /// The ports with TLS that showed no certificate.
  func uncheckedPorts(of seen: Observation) -> [Omission] {
    (remote.map(seen.tlsPorts) ?? []).compactMap { port in
      seen.certificates.contains { $0.use == port.use && $0.member == port.member }
        ? nil : Omission(.certificates, of: port.member, "no TLS handshake at the \(port.use) port")
    }
  }
}

private struct Port: Sendable {
  var url: String
  var use: Certificate.Use
  var member: String
}

extension Observation {
  fileprivate func tlsPorts(_ remote: RemoteEtcd) -> [Port] {
    // An address that leads to someone else says nothing about the member.
    let own = probes.filter { $0.header == nil || isOwnAnswer($0) }
    let peers = members.filter { member in own.contains { $0.member?.id == member.id } }.compactMap { member in
      member.peerUrls.first.map { Port(url: $0, use: .peer, member: member.title) }
    }
    let servers = own.filter { $0.member?.name != "" && $0.wasAsked }.map {
      Port(url: $0.endpoint, use: .server, member: $0.name)
    }
    return (servers + peers).filter { remote.usesTLS(at: $0.url) }
  }
}

extension Certificate {
  fileprivate init(_ certificate: ParsedCertificate, use: Use, member: String? = nil) {
    self.init(
      use: use, member: member, subject: certificate.subject, issuer: certificate.issuer, start: certificate.notBefore,
      end: certificate.notAfter)
  }
}
