import Essentials
import EtcdAPI
import EtcdClient
import Keyspace
import TransportSecurity

extension Examiner {
  /// How long ``silentPorts(of:)`` waits before it starts. Reachable members usually respond within this time.
  private static let earlyCheckDelay = Duration.milliseconds(500)
  private static let earlyCheckTimeout = Duration.seconds(1)

  /// A short timeout for port checks, so that a firewall that drops connections to peer ports causes little delay.
  static func briefTimeout(for observation: Observation) -> Duration {
    let roundTrip = observation.reached.compactMap(\.latencyRange?.lowerBound).max() ?? .zero
    let handshakeRoundTrips = 4
    return .milliseconds(400) + roundTrip * handshakeRoundTrips
  }

  /// The advertised URLs at which a connection attempt gets no response. Empty if the task is cancelled.
  func silentPorts(of members: [Member]) async -> [String] {
    guard let remote, (try? await Task.sleep(for: Self.earlyCheckDelay)) != nil else { return [] }
    let urls = members.flatMap { $0.peerUrls.prefix(1) + $0.clientUrls.filter(remote.usesTLS) }
    let silent = await askAll(urls) { url -> String? in
      if case .silent = await remote.state(ofPort: url, within: Self.earlyCheckTimeout) { url } else { nil }
    }
    return Task.isCancelled ? [] : silent.compactMap(\.self)
  }

  /// Opens a new connection to every peer port, and to every client port that uses TLS. Existing connections survive
  /// an expired certificate or a changed address, so only a new one shows what would happen after a restart.
  func checkPorts(of observation: Observation, within timeout: Duration) async -> [MemberPort] {
    guard let remote else { return [] }
    // Skip client addresses that lead to a different server, because they say nothing about the member.
    let probes = observation.probes.filter { $0.header == nil || observation.isFromExpectedMember($0) }
    var ports: [MemberPort] = []
    for probe in probes {
      let isUnstarted = probe.member?.name == ""
      guard !isUnstarted, probe.wasContacted, remote.usesTLS(at: probe.endpoint) else { continue }
      ports.append(MemberPort(url: probe.endpoint, use: .server, member: probe.name))
    }
    // If another cluster responds at a member's client address, the peer port still shows whether the member runs.
    let withPeerPorts = probes + observation.probes(.foreign)
    for member in observation.members where withPeerPorts.contains(where: { $0.member?.id == member.id }) {
      guard let url = mainPeerURL(of: member, in: observation) else { continue }
      ports.append(MemberPort(url: url, use: .peer, member: member.title))
    }
    // Skip the ports at which `silentPorts(of:)` has already timed out, unless this check would wait longer.
    let knownSilentURLs = timeout <= Self.earlyCheckTimeout ? observation.silentURLs : []
    return await check(ports, within: timeout, skipping: knownSilentURLs)
  }

  /// The member's first peer URL; nil for a single member without TLS, which has no peers or certificate to check.
  private func mainPeerURL(of member: Member, in observation: Observation) -> String? {
    guard let url = member.peerUrls.first else { return nil }
    let isWorthChecking = remote?.usesTLS(at: url) == true || observation.members.count > 1
    return isWorthChecking ? url : nil
  }

  /// Opens a connection to each advertised URL that no other check uses.
  func checkOtherPorts(of observation: Observation, within timeout: Duration) async -> [MemberPort] {
    let ports = observation.reached.flatMap { probe -> [MemberPort] in
      guard let member = probe.member, !member.isProxy else { return [] }
      let clientURLs = member.clientUrls.filter { $0 != probe.endpoint }
      var peerURLs = member.peerUrls.filter { $0 != mainPeerURL(of: member, in: observation) }
      // A node that is embedded in another etch process lists a peer URL, but has no peer port.
      if probe.isEtch, observation.members.count == 1 { peerURLs = [] }
      let ports =
        clientURLs.map { MemberPort(url: $0, use: .server, member: member.title) }
        + peerURLs.map { MemberPort(url: $0, use: .peer, member: member.title) }
      // Socket files, and the loopback addresses of another machine, can't be checked from here.
      let isOnThisMachine = member.hasOnlyLocalPeerURLs && ClusterIdentity.isLocal(probe.endpoint)
      return ports.filter { $0.url.hasPrefix("http") && (isOnThisMachine || !ClusterIdentity.isLocal($0.url)) }
    }
    return await check(ports, within: timeout)
  }

  private func check(_ ports: [MemberPort], within timeout: Duration, skipping silentURLs: [String] = []) async
    -> [MemberPort]
  {
    guard let remote else { return [] }
    return await askAll(ports) { port in
      if silentURLs.contains(port.url) { return port }
      var port = port
      port.state = await remote.state(ofPort: port.url, within: timeout)
      return port
    }
  }

  /// Retries the ports that didn't respond, because a single timeout may be just a stall of either machine.
  func retryingSilent(_ ports: [MemberPort], until deadline: ContinuousClock.Instant) async -> [MemberPort] {
    await askAll(ports) { port in
      guard case .silent = port.state, .now < deadline else { return port }
      return await check([port], within: deadline - .now).first ?? port
    }
  }

  /// Retries the ports that refused a connection, because their members may have started since.
  func retryingRefused(_ ports: [MemberPort], within timeout: Duration) async -> [MemberPort] {
    guard let remote else { return ports }
    return await askAll(ports) { port in
      guard case .refused = port.state else { return port }
      var retried = port
      retried.state = await remote.state(ofPort: port.url, within: timeout)
      // Keep the refusal after a timeout, because a distant host may need longer to refuse again.
      if case .silent = retried.state { return port }
      return retried
    }
  }

  /// Adds the ports and their certificates, along with this client's own certificate and CAs.
  func add(_ ports: [MemberPort], to observation: inout Observation) {
    observation.ports = ports
    // Read the clock after the handshakes, or a certificate that was just renewed would seem not to be valid yet.
    observation.time = .now
    guard let remote, ports.contains(where: { remote.usesTLS(at: $0.url) }) else { return }
    let ownChain = remote.ownChain
    observation.certificates = ports.flatMap { Certificate.all(at: $0, in: observation) }
    if let ownChain {
      observation.certificates.append(Certificate(ownChain.leaf, use: .client, file: host?.clientCertificateFile))
      observation.certificates += ownChain.intermediates.map { Certificate(issuer: $0, use: .client, member: nil) }
    }
    if let (file, certificate) = host?.expiredCertificate {
      observation.certificates.append(Certificate(certificate, use: .client, file: file))
    }
    // A bundle may keep obsolete CAs, so report only those that anchor a chain, or else the one that expires last.
    let anchors = (ports.map(\.chain) + [ownChain]).compactMap { $0?.anchor }
    var used = remote.authorities.filter(anchors.contains)
    if used.isEmpty, let latest = remote.authorities.max(by: { $0.notAfter < $1.notAfter }) { used = [latest] }
    observation.certificates += used.map { Certificate($0, use: .authority) }
  }

  /// The TLS ports whose certificates could not be read.
  func uncheckedPorts(of observation: Observation) -> [Omission] {
    observation.ports.filter { remote?.usesTLS(at: $0.url) == true }.compactMap { port in
      switch port.state {
      case .open, .failsHandshake: nil
      case .refused, .silent, .wrongScheme:
        Omission(.certificates, of: port.member, "could not open a TLS connection to the \(port.use) port")
      }
    }
  }
}
