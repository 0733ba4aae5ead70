import Essentials
import EtcdAPI

extension Rules {
  static func certificates(_ seen: Observation) -> [Finding] {
    seen.certificates.compactMap { notYetValid($0, seen) ?? expiry(of: $0, seen) }
  }

  private static func notYetValid(_ certificate: Certificate, _ seen: Observation) -> Finding? {
    guard certificate.start > seen.time, certificate.member != nil else { return nil }
    let start = certificate.start.formatted(.iso8601)
    return Finding(
      .certificateUnfit, severity(ofInvalid: certificate, seen), of: certificate.member,
      "\(certificate.title) is valid only from \(start); until then, \(certificate.effectOfExpiry)",
      remedy: "compare the clocks of this machine and of the one that has issued it; then wait, or "
        + certificate.renewal)
  }

  private static func expiry(of certificate: Certificate, _ seen: Observation) -> Finding? {
    let seconds = certificate.end.timeIntervalSince(seen.time)
    let days = seconds / 86400
    guard days < certificate.warningDays else { return nil }
    let day = certificate.end.formatted(.iso8601.year().month().day())
    // etcd reads its own certificates for each handshake, but its CA bundle only at the start.
    let isReloaded = certificate.member != nil && !certificate.isIssuer
    let remedy = certificate.renewal + (isReloaded ? "; no restart is needed" : "")
    var finding: Finding
    let jointPredicate: String
    if seconds < 0 {
      jointPredicate = "expired on \(day), so \(certificate.effectOfExpiry)"
      finding = Finding(
        .certificateExpired, severity(ofInvalid: certificate, seen), of: certificate.member,
        "\(certificate.title) \(jointPredicate)", .init(days, limit: 0, "days"), remedy: remedy)
    } else {
      let when = "in \(span(seconds)), on \(day); then \(certificate.effectOfExpiry)"
      jointPredicate = (certificate.isIssuer ? "ends " : "end ") + when
      finding = Finding(
        .certificateEnding, .warning, of: certificate.member, "\(certificate.title) ends \(when)",
        .init(days, limit: certificate.warningDays, "days"), remedy: remedy)
    }
    if certificate.member != nil { finding.joint = [certificate.titleBeforeMembers, " " + jointPredicate] }
    return finding
  }

  private static func severity(ofInvalid certificate: Certificate, _ seen: Observation) -> Finding.Severity {
    if !seen.reached.isEmpty { return .degraded }
    // This client's own files say nothing about the cluster.
    return certificate.member == nil ? .unknown : .unhealthy
  }

  /// etcd reads its certificates at each handshake, so a renewal that went wrong shows only in new connections.
  static func unfitCertificates(_ seen: Observation) -> [Finding] {
    let unloadable = seen.ports.compactMap { port -> Finding? in
      guard case .failsHandshake = port.state else { return nil }
      let (flags, effect) = port.use == .peer ? ("--peer-", brokenLink) : ("--", "clients can't connect")
      return Finding(
        .certificateUnfit, seen.reached.isEmpty ? .unhealthy : .degraded, of: port.member,
        "\(port.member) ends every TLS handshake at its \(port.use) port, so \(effect)",
        remedy:
          "see its log, and that the files of \(flags)cert-file and \(flags)key-file can be read and belong together")
    }
    // A cluster of one member never uses its peer certificate.
    return unloadable
      + seen.certificates.filter { _ in seen.members.count > 1 }.compactMap { certificate in
        let subject = "the peer certificate '\(certificate.subject)' of \(certificate.member ?? "")"
        let remedy = "issue it again, for the host of its peer URL and with the usages serverAuth and clientAuth"
        if let lack = certificate.missingHost.map({ "the name \($0)" })
          ?? (certificate.missingUsage == .serverAuth ? "the usage serverAuth" : nil)
        {
          return Finding(
            .certificateUnfit, .degraded, of: certificate.member, "\(subject) lacks \(lack), so \(brokenLink)",
            remedy: remedy)
        }
        guard certificate.missingUsage == .clientAuth else { return nil }
        // Only connections that were made since the renewal show that the member has a second certificate.
        let isTroubled = seen.members.contains { $0.title == certificate.member && seen.hasLinkTrouble($0) }
        let start = seen.reached.first { $0.name == certificate.member }?.startTime ?? 0
        let isTried = start > certificate.start.timeIntervalSince1970
        return Finding(
          .certificateUnfit, isTroubled ? .degraded : isTried ? .note : .warning, of: certificate.member,
          "\(subject) lacks the usage clientAuth; unless it has another in --peer-client-cert-file, \(brokenLink)",
          remedy: remedy)
      }
  }

  /// Only a warning, because other clients may have the intermediate in their CA bundles.
  static func incompleteChains(_ seen: Observation) -> [Finding] {
    let servers = seen.certificates.filter { $0.use == .server }
    let intermediates = servers.filter(\.isIssuer)
    return servers.filter { !$0.isIssuer && !$0.isFromOwnAuthority }.compactMap { leaf in
      let presenters = intermediates.filter { $0.subject == leaf.issuer }.map(\.member)
      if presenters.isEmpty || presenters.contains(leaf.member) { return nil }
      return Finding(
        .certificateUnfit, .warning, of: leaf.member,
        "\(leaf.title) comes without its intermediate CA '\(leaf.issuer)', so clients that trust only the root can't connect",
        remedy: "append the intermediate's certificate to the file of --cert-file; no restart is needed")
    }
  }

  /// Members may trust several authorities, so another one is a fault only at a member that its peers don't get on with.
  static func authorities(_ seen: Observation) -> [Finding] {
    let peers = seen.certificates.filter { $0.use == .peer && !$0.isIssuer && $0.issuer != $0.subject }
    let groups = Dictionary(grouping: peers) { "\($0.issuer) \($0.isFromOwnAuthority)" }.values
    guard let usual = groups.first(where: { $0.count * 2 > peers.count })?.first else { return [] }
    return groups.filter { $0.count * 2 <= peers.count }.joined().sorted { $0.member ?? "" < $1.member ?? "" }.map {
      certificate in
      let name = certificate.member ?? ""
      let isTroubled = seen.members.contains { $0.title == name && seen.hasLinkTrouble($0) }
      let issuer =
        certificate.issuer == usual.issuer
        ? "another authority of the name '\(usual.issuer)'" : "'\(certificate.issuer)'"
      return Finding(
        .otherAuthority, isTroubled ? .degraded : .note, of: name,
        "the peer certificate of \(name) is from \(issuer), while most are from '\(usual.issuer)'"
          + (isTroubled
            ? ", and it lacks a connection to its peers" : "; unless all members trust both, \(brokenLink)"),
        remedy: "give it one from the others' authority, or add its own to the --peer-trusted-ca-file of all members")
    }
  }

  fileprivate static let brokenLink = "a link between members that breaks stays broken"
}

extension Certificate {
  /// How many days before its expiry a warning is due.
  fileprivate var warningDays: Double {
    // Short-lived certificates are renewed automatically, but a CA bundle isn't.
    if use == .authority { return Limits.certificateDays }
    return min(Limits.certificateDays, end.timeIntervalSince(start) / 86400 * Limits.certificateShare)
  }

  fileprivate var title: String {
    if use == .authority { return "the authority '\(subject)'" }
    guard let member else {
      return isIssuer
        ? "the CA '\(subject)' in this client's certificate chain" : "this client's certificate '\(subject)'"
    }
    return isIssuer ? titleBeforeMembers + member : "the \(use) certificate '\(subject)' of \(member)"
  }

  /// For a sentence about several members.
  fileprivate var titleBeforeMembers: String {
    isIssuer ? "the CA '\(subject)' in the \(use) certificate chain of " : "the \(use) certificates of "
  }

  fileprivate var effectOfExpiry: String {
    switch use {
    case .server: "clients can't connect"
    case .peer: Rules.brokenLink
    case .client: "it can't connect"
    case .authority: "nothing that it has signed is trusted"
    }
  }

  fileprivate var renewal: String {
    let flags: String
    switch use {
    case .server: flags = "--cert-file and --key-file"
    case .peer: flags = "--peer-cert-file and --peer-key-file"
    case .client: flags = "--cert and --key"
    case .authority:
      return
        "update the file of --cacert; if the members use the same certificate, renew it there too, and restart them"
    }
    return isIssuer ? "renew that CA, and put the new chain in the files of \(flags)" : "replace the files of \(flags)"
  }
}

extension Observation {
  fileprivate func hasLinkTrouble(_ member: Member) -> Bool {
    isConnected(member) != true && condition(of: member) != .serving || closedLinks.contains { $0.contains(member.id) }
  }
}
