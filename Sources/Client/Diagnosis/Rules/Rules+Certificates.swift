import Essentials
import EtcdAPI

// Rules about certificates that were issued or installed incorrectly.
extension Rules {
  /// Reports ports that abort TLS handshakes. After a faulty renewal, existing connections work but new ones fail.
  static func failedHandshakes(_ observation: Observation) -> [Finding] {
    let severity: Finding.Severity = observation.reached.isEmpty ? .unhealthy : .degraded
    return observation.ports.compactMap { port in
      guard case .failsHandshake = port.state else { return nil }
      let flags = port.use == .peer ? "--peer-cert-file and --peer-key-file" : "--cert-file and --key-file"
      return Finding(
        .certificateUnfit, severity, of: port.member,
        "\(port.member) aborts every TLS handshake on its \(port.use) port, so \(port.use.impact)",
        remedy: """
          check the member's log. Make sure that its \(flags) files are readable, and that the key matches the \
          certificate
          """)
    }
  }

  static func unfitPeerCertificates(_ observation: Observation) -> [Finding] {
    // A cluster of one member never uses its peer certificate.
    guard observation.members.count > 1 else { return [] }
    return observation.certificates.compactMap { certificate in
      func finding(_ severity: Finding.Severity, _ text: String) -> Finding {
        Finding(
          .certificateUnfit, severity, of: certificate.member, text,
          remedy: """
            reissue the certificate with a SAN for the host in the member's peer URL, and with the extended key usages \
            serverAuth and clientAuth
            """)
      }
      let title = certificate.title
      let use = certificate.use
      if let host = certificate.missingHost {
        return finding(
          .degraded, "\(title) has no SAN for \(host), so \(use.impact)")
      }
      if certificate.missingUsage == .serverAuth {
        return finding(
          .degraded, "\(title) lacks the serverAuth key usage, so \(use.impact)")
      }
      guard certificate.missingUsage == .clientAuth else { return nil }
      return finding(
        severity(ofMissingClientAuth: certificate, observation),
        """
        \(title) lacks the clientAuth key usage; unless --peer-client-cert-file provides a separate certificate, \
        \(use.impact)
        """)
    }
  }

  private static func severity(ofMissingClientAuth certificate: Certificate, _ observation: Observation)
    -> Finding.Severity
  {
    if observation.hasConnectionProblem(memberNamed: certificate.member) { return .degraded }
    // If the member started and connected after the certificate was issued, it has a separate client certificate.
    let startTime = observation.reached.first { $0.name == certificate.member }?.startTime ?? 0
    if startTime > certificate.notBefore.timeIntervalSince1970 { return .note }
    return .warning
  }

  /// Reports servers that omit their intermediate CA. This is only a warning, as other clients may have that CA.
  static func incompleteChains(_ observation: Observation) -> [Finding] {
    let servers = observation.certificates.filter { $0.use == .server }
    let intermediates = servers.filter(\.isIssuer)
    return servers.filter { !$0.isIssuer && !$0.isTrustedByClient }.compactMap { leaf in
      let presenters = intermediates.filter { $0.subject == leaf.issuer }.map(\.member)
      // The chain is incomplete if other members present the leaf's issuer, but the leaf's own member doesn't.
      if presenters.isEmpty || presenters.contains(leaf.member) { return nil }
      return Finding(
        .certificateUnfit, .warning, of: leaf.member,
        """
        \(leaf.title) is served without its intermediate CA '\(leaf.issuer)', so clients that trust only the root CA \
        can't connect
        """,
        remedy: "append the intermediate CA's certificate to the file named by --cert-file; no restart is needed")
    }
  }

  /// Reports peer certificates, other than self-signed ones, that aren't from the majority's CA. Members may trust
  /// several CAs, so this is only a note unless the member also has trouble connecting.
  static func differingCAs(_ observation: Observation) -> [Finding] {
    let peers = observation.certificates.filter { $0.use == .peer && !$0.isIssuer && $0.issuer != $0.subject }
    let fromMajorityCA = peers.first { peer in peers.count(where: peer.hasSameCA(as:)) > peers.count / 2 }
    guard let usual = fromMajorityCA else { return [] }
    let outliers = peers.filter { !$0.hasSameCA(as: usual) }
    return outliers.sorted { $0.memberName < $1.memberName }.map {
      differingCA(of: $0, usual: usual.issuer, observation)
    }
  }

  private static func differingCA(of certificate: Certificate, usual: String, _ observation: Observation) -> Finding {
    let name = certificate.memberName
    var issuer = "'\(certificate.issuer)'"
    if certificate.issuer == usual {
      issuer = "a different CA that is also named '\(usual)'"
    }
    let difference =
      "most peer certificates were issued by '\(usual)', but the certificate of \(name) was issued by \(issuer)"
    let remedy = """
      issue a certificate for \(name) from the CA that the other members use, or add the CA of \(name) to the \
      --peer-trusted-ca-file of all members
      """
    guard observation.hasConnectionProblem(memberNamed: name) else {
      let text = "\(difference); unless all members trust both CAs, \(certificate.use.impact)"
      return Finding(.otherAuthority, .note, of: name, text, remedy: remedy)
    }
    return Finding(
      .otherAuthority, .degraded, of: name,
      "\(name) is not connected to all of its peers: \(difference)",
      remedy: remedy)
  }
}

extension Certificate {
  fileprivate var memberName: String { member ?? "" }

  fileprivate func hasSameCA(as other: Certificate) -> Bool {
    issuer == other.issuer && isTrustedByClient == other.isTrustedByClient
  }
}

extension Observation {
  fileprivate func hasConnectionProblem(memberNamed name: String?) -> Bool {
    members.filter { $0.title == name }.contains { member in
      let isDisconnected = isHeardByPeers(member) != true && condition(of: member) != .serving
      return isDisconnected || closedLinks.contains { $0.contains(member.id) }
    }
  }
}
