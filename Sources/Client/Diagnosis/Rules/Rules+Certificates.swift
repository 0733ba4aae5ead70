import Essentials
import EtcdAPI

// Rules about certificates that were issued or installed incorrectly.
extension Rules {
  /// etcd reads its certificates for each handshake, so a failed renewal affects only new connections.
  static func failedHandshakes(_ observation: Observation) -> [Finding] {
    let severity: Finding.Severity = observation.reached.isEmpty ? .unhealthy : .degraded
    return observation.ports.compactMap { port in
      guard case .failsHandshake = port.state else { return nil }
      let flags = port.use == .peer ? "--peer-cert-file and --peer-key-file" : "--cert-file and --key-file"
      return Finding(
        .certificateUnfit, severity, of: port.member,
        "\(port.member) ends every TLS handshake at its \(port.use) port, so \(port.use.impact)",
        remedy: "see its log, and that the files of \(flags) can be read and belong together")
    }
  }

  static func unfitPeerCertificates(_ observation: Observation) -> [Finding] {
    // A cluster of one member never uses its peer certificate.
    guard observation.members.count > 1 else { return [] }
    return observation.certificates.compactMap { certificate in
      func finding(_ severity: Finding.Severity, _ problem: String) -> Finding {
        Finding(
          .certificateUnfit, severity, of: certificate.member,
          "\(certificate.title) \(problem) \(certificate.use.impact)",
          remedy: "issue it again, for the host of its peer URL and with the usages serverAuth and clientAuth")
      }
      if let host = certificate.missingHost { return finding(.degraded, "lacks the name \(host), so") }
      if certificate.missingUsage == .serverAuth { return finding(.degraded, "lacks the usage serverAuth, so") }
      guard certificate.missingUsage == .clientAuth else { return nil }
      return finding(
        severity(ofMissingClientAuth: certificate, observation),
        "lacks the usage clientAuth; unless it has another in --peer-client-cert-file,")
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

  /// Only a warning, because other clients may have the intermediate in their CA bundles.
  static func incompleteChains(_ observation: Observation) -> [Finding] {
    let servers = observation.certificates.filter { $0.use == .server }
    let intermediates = servers.filter(\.isIssuer)
    return servers.filter { !$0.isIssuer && !$0.isTrustedByClient }.compactMap { leaf in
      let presenters = intermediates.filter { $0.subject == leaf.issuer }.map(\.member)
      if presenters.isEmpty || presenters.contains(leaf.member) { return nil }
      return Finding(
        .certificateUnfit, .warning, of: leaf.member,
        """
        \(leaf.title) comes without its intermediate CA '\(leaf.issuer)', so clients that trust only the root can't \
        connect
        """,
        remedy: "append the intermediate's certificate to the file of --cert-file; no restart is needed")
    }
  }

  /// Members may trust several CAs, so a different CA is a problem only if the member also has trouble connecting.
  static func differingCAs(_ observation: Observation) -> [Finding] {
    let peers = observation.certificates.filter { $0.use == .peer && !$0.isIssuer && $0.issuer != $0.subject }
    guard let usual = peers.first(where: { peers.count(where: $0.hasSameCA(as:)) > peers.count / 2 }) else { return [] }
    let outliers = peers.filter { !$0.hasSameCA(as: usual) }
    return outliers.sorted { $0.memberName < $1.memberName }.map {
      differingCA(of: $0, usual: usual.issuer, observation)
    }
  }

  private static func differingCA(of certificate: Certificate, usual: String, _ observation: Observation) -> Finding {
    let name = certificate.memberName
    var issuer = "'\(certificate.issuer)'"
    if certificate.issuer == usual {
      issuer = "another authority of the name '\(usual)'"
    }
    let difference = "the peer certificate of \(name) is from \(issuer), while most are from '\(usual)'"
    let remedy = "give it one from the others' authority, or add its own to the --peer-trusted-ca-file of all members"
    guard observation.hasConnectionProblem(memberNamed: name) else {
      let text = "\(difference); unless all members trust both, \(certificate.use.impact)"
      return Finding(.otherAuthority, .note, of: name, text, remedy: remedy)
    }
    return Finding(
      .otherAuthority, .degraded, of: name,
      "\(difference), and it lacks a connection to its peers",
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
      let isDisconnected = isConnected(member) != true && condition(of: member) != .serving
      return isDisconnected || closedLinks.contains { $0.contains(member.id) }
    }
  }
}
