import Essentials
import EtcdAPI

extension Rules {
  static func certificates(_ seen: Observation) -> [Finding] {
    seen.certificates.compactMap { certificate in
      let seconds = certificate.end.timeIntervalSince(seen.time)
      let days = seconds / 86400
      let lifetime = certificate.end.timeIntervalSince(certificate.start) / 86400
      // No tool renews an authority in passing.
      let limit = min(
        Limits.certificateDays, certificate.use == .authority ? .infinity : lifetime * Limits.certificateShare)
      let isEarly = certificate.start > seen.time && certificate.member != nil
      guard days < limit || isEarly else { return nil }
      let (owner, effect, remedy) =
        switch certificate.use {
        case .server: ("", "clients can't connect", "replace the files of --cert-file and --key-file")
        case .peer:
          (
            "", brokenLink,
            "replace the files of --peer-cert-file and --peer-key-file"
          )
        case .client: ("this client's certificate", "it can't connect", "replace the files of --cert and --key")
        case .authority:
          (
            "the authority", "nothing that it has signed is trusted",
            "renew it on all members and clients, and restart the members"
          )
        }
      let subject =
        certificate.member.map { "the \(certificate.use) certificate '\(certificate.subject)' of \($0)" }
        ?? "\(owner) '\(certificate.subject)'"
      if isEarly {
        return Finding(
          .certificateUnfit, seen.reached.isEmpty ? .unhealthy : .degraded, of: certificate.member,
          "\(subject) is valid only from \(certificate.start.formatted(.iso8601)); until then, \(effect)",
          remedy: "compare the clocks of this machine and of the one that has issued it; then wait, or \(remedy)")
      }
      let day = certificate.end.formatted(.iso8601.year().month().day())
      let advice = remedy + (certificate.member == nil ? "" : "; no restart is needed")
      let hasEnded = seconds < 0
      let fate = hasEnded ? "expired on \(day), so \(effect)" : "in \(span(seconds)), on \(day); then \(effect)"
      var finding = Finding(
        hasEnded ? .certificateExpired : .certificateEnding,
        hasEnded ? seen.reached.isEmpty ? .unhealthy : .degraded : .warning, of: certificate.member,
        "\(subject) \(hasEnded ? "" : "ends ")\(fate)", .init(days, limit: hasEnded ? 0 : limit, "days"), remedy: advice
      )
      if certificate.member != nil {
        finding.joint = ["the \(certificate.use) certificates of ", " \(hasEnded ? "" : "end ")\(fate)"]
      }
      return finding
    }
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

  /// Members may trust several authorities, so another one is a fault only at a member that its peers don't get on with.
  static func authorities(_ seen: Observation) -> [Finding] {
    let peers = seen.certificates.filter { $0.use == .peer && $0.issuer != $0.subject }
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

  private static let brokenLink = "a link between members that breaks stays broken"
}

extension Observation {
  fileprivate func hasLinkTrouble(_ member: Member) -> Bool {
    isConnected(member) != true && condition(of: member) != .serving || closedLinks.contains { $0.contains(member.id) }
  }
}
