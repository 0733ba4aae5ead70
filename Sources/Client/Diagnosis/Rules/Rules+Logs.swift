import Essentials
import GoText

// Rules about the log messages of etcd members that run on this machine.
extension Rules {
  /// Warnings that also occur in normal operation. The rules about failed and slow requests decide when they matter.
  private static let messagesCoveredByMetrics: Set = [
    "failed to apply request", "request stats", "apply request took too long", "slow fdatasync",
    "waiting for ReadIndex response took too long, retrying",
    "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk",
  ]
  private static let remedyForForeignPeer =
    "a member of another cluster keeps contacting this member; see `help incidents split brain`"

  /// Reports failed TLS handshakes from the log, because etcd has no metric for them.
  static func rejectedConnections(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.flatMap { probe in
      let byCause = Dictionary(grouping: observation.loggedWarnings(of: probe), by: HandshakeFailure.init)
      return HandshakeFailure.allCases.compactMap { cause -> Finding? in
        guard let warnings = byCause[cause], let latest = warnings.last else { return nil }
        let count = warnings.count == 1 ? "a TLS handshake" : "\(warnings.count) TLS handshakes"
        return Finding(
          .rejectedConnections, warnings.areRecurring(in: observation, window) ? .warning : .note, of: probe,
          """
          \(count) with \(probe.name) failed in the last \(durationText(Limits.recentLog))\(latest.originText): \
          \(cause.text ?? excerpt(latest.error ?? ""))
          """,
          remedy: cause.remedy)
      }
    }
  }

  /// Reports recurring warnings, unless another rule has found a failure, whose effects would fill the logs.
  static func loggedWarnings(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    guard let window = observation.window, causes.allSatisfy({ $0.severity <= .warning }) else { return [] }
    return observation.reached.compactMap { probe in
      let unexplained = observation.loggedWarnings(of: probe).filter {
        !$0.isRejectedConnection && !messagesCoveredByMetrics.contains($0.message)
      }
      let groups = Dictionary(grouping: unexplained, by: \.message).sorted { $0.key < $1.key }.map(\.value)
      guard let warnings = groups.filter({ $0.areRecurring(in: observation, window) }).max(of: \.count),
        let latest = warnings.last
      else { return nil }
      let error = latest.error.map { ", most recently with the error \(excerpt($0))" } ?? ""
      return Finding(
        .loggedWarnings, .note, of: probe,
        """
        \(probe.name) logged \(excerpt(latest.message)) at least \(warnings.count) times in the last \
        \(durationText(Limits.recentLog))\(error)
        """,
        remedy: latest.message.contains("cluster ID mismatch")
          ? remedyForForeignPeer : "search the member's log for this message to see the details")
    }
  }

  /// Shortens and quotes logged text. Quoting escapes any control characters that a client may have put into it.
  private static func excerpt(_ text: String) -> String {
    let lengthMax = 160
    return GoValue.quoted(text.count > lengthMax ? text.prefix(lengthMax) + "..." : text)
  }
}

private enum HandshakeFailure: CaseIterable {
  case expired, unknownAuthority, serverRejected, plainText, nameNotAllowed, other

  init?(_ warning: LoggedWarning) {
    guard warning.isRejectedConnection, !warning.isFromPortCheck, let error = warning.error else { return nil }
    let markers: KeyValuePairs<String, HandshakeFailure> = [
      "remote error": .serverRejected, "has expired": .expired, "unknown authority": .unknownAuthority,
      "does not look like a TLS handshake": .plainText, "client certificate authentication failed": .nameNotAllowed,
    ]
    self = markers.first { error.contains($0.key) }?.value ?? .other
  }

  var text: String? {
    switch self {
    case .expired: "the client's certificate has expired or is not yet valid"
    case .unknownAuthority: "the client's certificate was issued by a CA that the member doesn't trust"
    case .serverRejected: "the client did not accept the member's certificate"
    case .plainText: "the client connected without TLS"
    case .nameNotAllowed: "the member does not allow the name in the client's certificate"
    case .other: nil
    }
  }

  var remedy: String {
    switch self {
    case .expired:
      "renew the certificate of that client or peer; a client also needs a restart. If it is new, check the clocks"
    case .unknownAuthority: "give that client or peer a certificate from a CA that the member trusts"
    case .serverRejected:
      "check the CA file of that client or peer, and that the certificate lists the host in its endpoint"
    case .plainText:
      """
      give that client or peer an https:// endpoint and the cluster's CA certificate, and its own certificate if the \
      member requires one. It may have been etch or etcdctl
      """
    case .nameNotAllowed:
      """
      give that client or peer a certificate with an allowed name, or correct the member's --peer-cert-allowed-cn, \
      --peer-cert-allowed-hostname or --client-cert-allowed-hostname
      """
    case .other: "check the certificate and TLS settings of that client or peer"
    }
  }
}

extension LoggedWarning {
  fileprivate var originText: String {
    guard let remoteAddress, let colon = remoteAddress.lastIndex(of: ":") else { return "" }
    return ", most recently from \(remoteAddress[..<colon])"
  }
}

extension [LoggedWarning] {
  /// True if the warning was repeated, and occurred at least once during the window.
  fileprivate func areRecurring(in observation: Observation, _ window: SamplingWindow) -> Bool {
    Double(count) >= Limits.repeatedEvents && contains { observation.time.timeIntervalSince($0.time) <= window.seconds }
  }
}
