import Essentials

extension Rules {
  static func certificates(_ seen: Observation) -> [Finding] {
    seen.certificates.compactMap { certificate in
      let seconds = certificate.end.timeIntervalSince(seen.time)
      let days = seconds / 86400
      guard days < Limits.certificateDays else { return nil }
      let (owner, effect, remedy) =
        switch certificate.use {
        case .server: ("", "clients can't connect", "replace the files of its --cert-file and --key-file")
        case .peer:
          (
            "", "a link between members that breaks stays broken",
            "replace the files of its --peer-cert-file and --peer-key-file"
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
      let advice = remedy + (certificate.member == nil ? "" : "; the member needs no restart")
      let measure = Finding.Measure(days, limit: seconds < 0 ? 0 : Limits.certificateDays, "days")
      if seconds >= 0 {
        let text = "\(subject) ends in \(span(seconds)), on \(day); then \(effect)"
        return Finding(.certificateEnding, .warning, of: certificate.member, text, measure, remedy: advice)
      }
      return Finding(
        .certificateExpired, seen.reached.isEmpty ? .unhealthy : .degraded, of: certificate.member,
        "\(subject) expired on \(day), so \(effect)", measure, remedy: advice)
    }
  }
}
