import EtcdAPI
import EtcdClient
import Keyspace

extension Examiner {
  /// Asks every known server about its cluster. Returns an empty list unless some server seems to be in another one.
  ///
  /// The servers in the host's configuration are included, because a cluster that has split off doesn't list them.
  func surveyServers(around observation: Observation) async -> [ServerSummary] {
    guard let remote, !observation.reached.isEmpty, !observation.isBehindProxy else { return [] }
    func summaries(at urls: [String], dialTimeout: Duration) async -> [ServerSummary] {
      await askAll(urls) { await remote.summary(ofServerAt: $0, dialTimeout: dialTimeout) }.compactMap(\.self)
    }
    let unlisted = await summaries(at: observation.unlistedURLs, dialTimeout: Self.briefTimeout(for: observation))
    let outsiders = unlisted.filter { !observation.includes($0) }
    if outsiders.isEmpty, observation.probes(.foreign).isEmpty, observation.separateClusters.count < 2 { return [] }
    let responding = observation.probes.filter(observation.isFromExpectedMember) + observation.probes(.foreign)
    var servers = await summaries(at: responding.map(\.endpoint), dialTimeout: remote.dialTimeout)
    // For servers in this cluster, use the member list that was already fetched with the user's credentials.
    for index in servers.indices where observation.includes(servers[index]) {
      servers[index].members = observation.members
    }
    return servers + outsiders
  }
}

extension Observation {
  /// The client URLs of the configured machines on which the cluster has no started member.
  fileprivate var unlistedURLs: [String] {
    guard let host, !members.isEmpty else { return [] }
    var urls = host.otherMemberURLs()
    if localProbe == nil, installation != nil { urls += host.clientURLs.suffix(1) }  // The host's member is unlisted.
    let listed = members.filter { !$0.name.isEmpty }.flatMap { $0.peerUrls + $0.clientUrls }
    let listedHosts = listed.map { try? EtcdURL($0).host }
    return urls.filter { !listedHosts.contains(try? EtcdURL($0).host) }
  }
}
