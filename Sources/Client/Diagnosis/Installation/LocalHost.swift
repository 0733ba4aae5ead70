import EtcdAPI
import Keyspace
import TransportSecurity

/// The machine whose configuration `--local` has read. It may be an SSH host.
package struct LocalHost: Sendable {
  /// How the host runs its member; nil if the host has only a client of the cluster.
  let installation: Installation?
  let clientURLs: [String]
  /// Returns the other members that the host's configuration or its old data directories list.
  package var otherMembers: @Sendable () -> [InitialMember] = { [] }
  /// Returns the client URLs that the other members probably use.
  package var otherMemberURLs: @Sendable () -> [String] = { [] }
  /// The error from each of ``otherMemberURLs`` that failed. Those URLs are tried if the host's member doesn't respond.
  package var failedGuesses: [String: EtcdError] = [:]
  /// True if the host's member has failed to respond, and its database lists no other member.
  package var storesOneMember = false
  /// True if etch uses another member, because the host's own has failed to respond.
  package var isBypassed = false
  /// Runs a program, and returns its output and errors. Nil if the host is the machine that etch runs on.
  package var runOverSSH: (@Sendable ([String]) async -> String)?
  package var clientCertificateFile: String?
  /// The expired certificate that the host's own clients use, if etch had to connect with a different one.
  package var expiredCertificate: (file: String, certificate: ParsedCertificate)?

  package init(_ installation: Installation?, clientURLs: [String]) {
    self.installation = installation
    self.clientURLs = clientURLs
  }

  fileprivate func hasEndpoint(_ endpoint: String) -> Bool {
    clientURLs.map(ClusterIdentity.address).contains(ClusterIdentity.address(endpoint))
  }
}

extension Observation {
  /// The probes that a report lists. They add other members' guessed addresses, which must not affect the verdict.
  package var shownProbes: [Probe] { probes + failedGuesses }

  var failedGuesses: [Probe] {
    guard let host, knowsOnlyOneMember, members.isEmpty else { return [] }
    return host.failedGuesses.sorted { $0.key < $1.key }.map { Probe(endpoint: $0, isGiven: false, failure: $1) }
  }

  var installation: Installation? { host?.installation }

  /// The probe of the member on the host; nil if there is none, or if the cluster doesn't list it.
  var localProbe: Probe? {
    guard let host, let installation else { return nil }
    if let probe = probes.first(where: isOfLocalMember) { return probe }
    // Fall back on the host's client addresses. If a member with a non-loopback peer URL has exited with an error, skip
    // the probes of other members, because one of them may have taken its address.
    let mayBeDisplaced =
      hostInspection?.log.fatalEntry != nil && installation.peerURLs.contains { !ClusterIdentity.isLocal($0) }
    return probes.first { probe in
      if mayBeDisplaced, probe.member != nil { return false }
      guard host.hasEndpoint(probe.endpoint) else { return false }
      let isKnownToBeOnHost = installation.name != nil || ClusterIdentity.isLocal(probe.endpoint)
      return isKnownToBeOnHost
    }
  }

  func isOfLocalMember(_ probe: Probe) -> Bool {
    guard let member = probe.member, let installation else { return false }
    return installation.describes(name: member.name, peerURLs: member.peerUrls)
  }
}
