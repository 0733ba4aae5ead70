import EtcdAPI
import EtcdClient
import Keyspace

// Rules about the URLs that members advertise. Through a port forward or a firewall, none of them may work from this
// machine. A failing URL is therefore a warning only if another one of its kind works.
extension Rules {
  private static let clientURLRemedy = """
    check the member's --advertise-client-urls and --listen-client-urls, and any firewall. Clients that discover \
    members from the member list use this URL
    """

  static func clientURLs(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let doesAnyWork =
      observation.canReachAdvertisedURLs || window.otherPorts.contains { $0.use == .server && $0.isOpen }
    var findings: [Finding] = []
    var failingURLs: [String] = []
    for member in observation.stableMembers {
      if let finding = localClientURL(of: member, observation) {
        findings.append(finding)
        continue
      }
      guard let (url, reason) = failingClientURL(of: member, observation, window) else { continue }
      guard doesAnyWork else {
        failingURLs.append(url)
        continue
      }
      findings.append(
        Finding(
          .advertisedURL, .warning, of: member,
          "\(member.title) is running, but its advertised client URL \(url) does not work from here: \(reason)",
          remedy: clientURLRemedy))
    }
    // Omit the note if some members are out of reach, because the report already names them.
    if failingURLs.isEmpty || !observation.probes(.unreachable).isEmpty { return findings }
    return findings + [
      Finding(
        .advertisedURL, .note, "no advertised client URL works from here (\(list(failingURLs)))",
        remedy: "if clients on this machine should reach the members directly, correct --advertise-client-urls")
    ]
  }

  private static func localClientURL(of member: Member, _ observation: Observation) -> Finding? {
    guard let url = member.clientUrls.first, member.clientUrls.allSatisfy(ClusterIdentity.isLocal) else { return nil }
    let isOneMachineSetup = member.hasOnlyLocalPeerURLs && !observation.isAdvertisedBySeveral(url)
    if isOneMachineSetup { return nil }
    // Members that all respond at their own loopback addresses are on one machine, whatever their peer URLs say.
    let advertisedCount = observation.reached.count { $0.isAdvertised && ClusterIdentity.isLocal($0.endpoint) }
    if advertisedCount > 1, advertisedCount == observation.reached.count { return nil }
    // For a single member this is only a note, because its clients have no reason to discover other addresses.
    return Finding(
      .advertisedURL, observation.members.count > 1 ? .warning : .note, of: member,
      "\(member.title) advertises the client URL \(url), which clients on other machines cannot use",
      remedy: "restart the member with its own host name or IP address in --advertise-client-urls")
  }

  private static func failingClientURL(of member: Member, _ observation: Observation, _ window: SamplingWindow)
    -> (url: String, reason: String)?
  {
    for probe in observation.probes(.unreachable) where probe.member == member && probe.wasContacted {
      if [.tunnel, .unverified].contains(probe.failure?.connectionProblem) { continue }  // The URL is not to blame.
      let isLoadBalancer = probe.header != nil && observation.members.allSatisfy { $0.hasAddress(probe.endpoint) }
      if !isLoadBalancer { return (probe.endpoint, failureReason(probe, observation)) }
    }
    for port in window.otherPorts where port.use == .server && port.member == member.title {
      if let problem = port.problem(during: window, observation) { return (port.url, problem) }
    }
    return nil
  }

  static func peerURLs(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    let ports = (observation.ports + window.otherPorts).filter { $0.use == .peer }
    let isSingle = observation.members.count == 1
    return observation.stableMembers.compactMap { member in
      let command = "member update \(observation.commandArgument(for: member)) --peer-urls URL"
      let timing = isSingle ? " before you add a member" : ""
      let remedy = "if the URL is wrong, correct it with `\(command)`\(timing)"
      func finding(_ text: String) -> Finding {
        // This is only a note for a single member, which doesn't use its peer URL.
        Finding(.advertisedURL, isSingle ? .note : .warning, of: member, text, remedy: remedy)
      }
      let isAloneOnNetwork = isSingle && member.clientUrls.contains { !ClusterIdentity.isLocal($0) }
      let hasRemotePeers = observation.members.contains { !$0.hasOnlyLocalPeerURLs }
      if member.hasOnlyLocalPeerURLs, isAloneOnNetwork || hasRemotePeers {
        return finding(
          "\(member.title) has the peer URL \(list(member.peerUrls)), which members on other machines cannot reach")
      }
      let shouldWork = isSingle ? observation.canReachAdvertisedURLs : ports.contains(where: \.isOpen)
      guard shouldWork, let port = ports.first(where: { $0.member == member.title && !$0.isOpen }),
        let problem = port.problem(during: window, observation)
      else { return nil }
      return finding("\(member.title) is running, but its peer URL \(port.url) does not work from here: \(problem)")
    }
  }

  static func peerURLsAtClientPorts(_ observation: Observation) -> [Finding] {
    guard observation.members.count > 1, !observation.isLab, !observation.isBehindProxy else { return [] }
    return observation.members.compactMap { member in
      guard let warning = PeerURLWarning.clientURLWarnings(member.peerUrls, observation.members).first else {
        return nil
      }
      // The cluster is degraded only if every peer URL serves metrics, which proves that it leads to a client port.
      let servingMetrics = observation.reached.filter { $0.metrics != nil }
      let clientAddresses = servingMetrics.map { ClusterIdentity.address($0.endpoint) }
      let hasNoPeerPort = member.peerUrls.allSatisfy { clientAddresses.contains(ClusterIdentity.address($0)) }
      return Finding(
        .peerPortClosed, hasNoPeerPort ? .degraded : .warning, of: member, warning.text,
        remedy: """
          use `member update \(observation.commandArgument(for: member)) --peer-urls URL` with the port in the \
          member's --listen-peer-urls, usually 2380. If the peer URL is right, correct --advertise-client-urls
          """)
    }
  }

  static func peerSchemes(_ observation: Observation) -> [Finding] {
    guard observation.members.count > 1 else { return [] }
    return observation.ports.compactMap { port in
      guard port.use == .peer, case .wrongScheme(let serverUsesTLS) = port.state,
        let member = observation.members.first(where: { $0.title == port.member })
      else { return nil }
      let scheme = serverUsesTLS ? "https" : "http"
      var finding = Finding(
        .peerPortClosed, .degraded, of: port.member,
        "\(port.member) listens with \(scheme), but its peer URL is \(port.url), so other members can't connect to it",
        remedy: """
          change the peer URL to \(scheme) with `member update`, or restart the member with a matching \
          --listen-peer-urls
          """)
      // Never suggest a command that takes one member of a TLS cluster back to plain text.
      let peerURLs = observation.members.filter { $0 != member }.flatMap(\.peerUrls)
      let isSafe = serverUsesTLS || peerURLs.allSatisfy { $0.hasPrefix("http:") }
      if isSafe, !observation.serving.isEmpty, member.peerUrls == [port.url], port.url.hasPrefix("http") {
        let url = "\(scheme)://\(ClusterIdentity.address(port.url))"
        finding.commands = ["member update \(observation.commandArgument(for: member)) --peer-urls \(url)"]
      }
      return finding
    }
  }
}

extension Observation {
  /// The members that worked throughout the window, so that a failing URL is not just the effect of a failing member.
  fileprivate var stableMembers: [Member] {
    if isLab || isBehindProxy { return [] }
    let restarted = reached.filter { window?.hasRestarted($0) == true }.map(\.id)
    return members.filter { works($0) && !restarted.contains($0.id) }
  }

  fileprivate func isAdvertisedBySeveral(_ url: String) -> Bool { members.count { $0.hasAddress(url) } > 1 }
}

extension MemberPort {
  /// Why the port doesn't work; nil if it is open, or if this machine or its link is too busy for a timeout to count.
  fileprivate func problem(during window: SamplingWindow, _ observation: Observation) -> String? {
    switch state {
    case .open: nil
    case .refused: "connection refused"
    case .failsHandshake: "the TLS handshake fails"
    case .wrongScheme(let serverUsesTLS): "the member listens with \(serverUsesTLS ? "https" : "http")"
    case .silent where window.isClientBusy: nil
    case .silent where window.hasLinkStalled && observation.hasSlowDownload: nil
    case .silent: "the host is unknown or does not respond"
    }
  }
}
