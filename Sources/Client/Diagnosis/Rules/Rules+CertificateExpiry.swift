import Essentials
import EtcdAPI

extension Rules {
  static func certificateValidity(_ observation: Observation) -> [Finding] {
    observation.certificates.compactMap { certificate in
      if certificate.notBefore > observation.time, certificate.member != nil {
        return notYetValid(certificate, observation)
      }
      let secondsLeft = certificate.notAfter.timeIntervalSince(observation.time)
      guard secondsLeft / secondsPerDay < certificate.warningDays else { return nil }
      if secondsLeft < 0 { return expired(certificate, secondsLeft: secondsLeft, observation) }
      return expiring(certificate, secondsLeft: secondsLeft, observation)
    }
  }

  private static func notYetValid(_ certificate: Certificate, _ observation: Observation) -> Finding {
    let problem = "\(certificate.title) is valid only from \(certificate.notBefore.formatted(.iso8601))"
    return Finding(
      .certificateUnfit, severity(ofInvalid: certificate, observation), of: certificate.member,
      "\(problem); until then, \(certificate.use.impact)",
      remedy: """
        check the clocks of this machine and of the machine that issued the certificate. Then wait until the \
        certificate is valid, or \(certificate.renewal)
        """)
  }

  private static func expired(_ certificate: Certificate, secondsLeft: Double, _ observation: Observation) -> Finding {
    let verbPhrase = "expired on \(certificate.expiryDate), so \(certificate.impact)"
    var finding = Finding(
      .certificateExpired, severity(ofInvalid: certificate, observation), of: certificate.member,
      "\(certificate.title) \(verbPhrase)", .init(secondsLeft / secondsPerDay, limit: 0, "days"),
      remedy: certificate.expiryRemedy(observation))
    finding.groupText = certificate.groupText(verbPhrase)
    return finding
  }

  private static func expiring(_ certificate: Certificate, secondsLeft: Double, _ observation: Observation) -> Finding {
    let when = "in \(durationText(secondsLeft)), on \(certificate.expiryDate); after that, \(certificate.impact)"
    var finding = Finding(
      .certificateEnding, .warning, of: certificate.member, "\(certificate.title) expires \(when)",
      .init(secondsLeft / secondsPerDay, limit: certificate.warningDays, "days"),
      remedy: certificate.expiryRemedy(observation))
    let verb = certificate.isIssuer ? "expires" : "expire"  // A group shares one CA, but has several certificates.
    finding.groupText = certificate.groupText("\(verb) \(when)")
    return finding
  }

  private static func severity(ofInvalid certificate: Certificate, _ observation: Observation) -> Finding.Severity {
    if !observation.reached.isEmpty { return .degraded }
    // This client's own files say nothing about the cluster.
    return certificate.member == nil ? .unknown : .unhealthy
  }
}

extension Certificate.Use {
  /// What goes wrong if a certificate with this use is invalid.
  var impact: String {
    switch self {
    case .server: "clients can't connect"
    case .peer: "members can't reconnect if a peer connection drops"
    case .client: "this client can't connect"
    case .authority: "certificates signed by this CA are not trusted"
    }
  }
}

extension Certificate {
  /// How many days before its expiry a warning is due.
  fileprivate var warningDays: Double {
    // Warn later about short-lived certificates, which are renewed automatically. A CA bundle gets the full notice.
    if use == .authority { return Limits.certificateDays }
    let lifetimeDays = notAfter.timeIntervalSince(notBefore) / secondsPerDay
    return min(Limits.certificateDays, lifetimeDays * Limits.certificateShare)
  }

  /// What fails if the certificate is invalid. A `file` from the host's configuration may serve other clients too.
  fileprivate var impact: String { file == nil ? use.impact : "clients that use it can't connect" }

  var expiryDate: String { notAfter.formatted(.iso8601.year().month().day()) }

  var title: String {
    if use == .authority { return "the CA '\(subject)'" }
    switch (member, isIssuer) {
    case (nil, true): return "the CA '\(subject)' in this client's certificate chain"
    case (nil, false): return file.map { "the client certificate \($0)" } ?? "this client's certificate '\(subject)'"
    case (let member?, true): return titleBeforeMembers + member
    case (let member?, false): return "the \(use) certificate '\(subject)' of \(member)"
    }
  }

  private var titleBeforeMembers: String {
    if isIssuer { return "the CA '\(subject)' in the \(use) certificate chain of " }
    return "the \(use) certificates of "
  }

  fileprivate func groupText(_ verbPhrase: String) -> Finding.GroupText? {
    guard member != nil else { return nil }
    return Finding.GroupText(beforeNames: titleBeforeMembers, afterNames: " \(verbPhrase)")
  }

  fileprivate func expiryRemedy(_ observation: Observation) -> String {
    if !isIssuer, let command = observation.installation?.renewalCommand(for: use) {
      let restart = member == nil ? ", and restart its API server" : "; no restart is needed"
      return "run `\(command.text)` as root on that node\(restart). `kubeadm certs check-expiration` lists the others"
    }
    // etcd reads its own certificates for each handshake, but its CA bundle only at startup.
    guard member != nil, !isIssuer else { return renewal }
    return "\(renewal); no restart is needed"
  }

  fileprivate var renewal: String {
    let flags: String
    switch use {
    case .server: flags = "--cert-file and --key-file"
    case .peer: flags = "--peer-cert-file and --peer-key-file"
    case .client where file != nil: return "renew the certificate, and restart the programs that use it"
    case .client: flags = "--cert and --key"
    case .authority:
      return """
        put a renewed CA certificate in the --cacert file. If the members use the same CA certificate, update their \
        copies too and restart them
        """
    }
    if isIssuer { return "renew the CA certificate, and install the new chain in the files named by \(flags)" }
    return "install a new certificate and key in the files named by \(flags)"
  }
}
