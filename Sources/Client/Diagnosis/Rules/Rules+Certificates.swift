import Essentials

extension Rules {
  static func certificates(_ seen: Observation) -> [Finding] {
    seen.certificates.compactMap { certificate in
      let seconds = certificate.end.timeIntervalSince(seen.time)
      let days = seconds / 86400
      let lifetime = certificate.end.timeIntervalSince(certificate.start) / 86400
      // No tool renews an authority in passing.
      let limit = min(
        Limits.certificateDays, certificate.use == .authority ? .infinity : lifetime * Limits.certificateShare)
      guard days < limit else { return nil }
      let (owner, effect, remedy) =
        switch certificate.use {
        case .server: ("", "clients can't connect", "replace the files of --cert-file and --key-file")
        case .peer:
          (
            "", "a link between members that breaks stays broken",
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

  /// Members may trust several authorities, so another one counts only at a member that its peers don't get on with.
  static func authorities(_ seen: Observation) -> [Finding] {
    let peers = seen.certificates.filter { $0.use == .peer }
    return peers.compactMap { certificate in
      let others = Set(peers.filter { $0.member != certificate.member }.map(\.issuer))
      guard peers.count > 2, others.count == 1, let usual = others.first, usual != certificate.issuer,
        let member = seen.members.first(where: { $0.title == certificate.member }), seen.isConnected(member) != true,
        seen.condition(of: member) != .serving
      else { return nil }
      return Finding(
        .otherAuthority, .degraded, of: member.title,
        "\(member.title) is not connected to its peers, and its peer certificate is from '\(certificate.issuer)', while "
          + "theirs are from '\(usual)'",
        remedy:
          "give it a certificate from '\(usual)', or add its authority to the --peer-trusted-ca-file of all members")
    }
  }
}
