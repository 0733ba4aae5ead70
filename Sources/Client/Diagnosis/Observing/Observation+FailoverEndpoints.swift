import EtcdClient

extension KnownCluster {
  func recognizes(_ probe: Probe) -> Bool {
    guard let header = probe.header else { return false }
    return recognizes(probe.members, from: header)
  }
}

extension Observation {
  /// Merges the two probes of a member that is down: one of a given endpoint, such as 127.0.0.1, and one of its
  /// advertised URL. Only the first is kept. If the member may be running, both stay, as only the endpoint has failed.
  mutating func mergeAddressesOfDownMembers(in cluster: KnownCluster) {
    var merged: Set<UInt64?> = []
    for (index, probe) in probes.enumerated() where probe.member == nil && condition(of: probe) == .down {
      let id = cluster.memberID(lastSeenAt: probe.endpoint)
      guard let member = members.first(where: { $0.id == id }), condition(of: member) == .down else { continue }
      probes[index].member = member
      merged.insert(id)
    }
    probes.removeAll { !$0.isGiven && merged.contains($0.member?.id) }
  }

  /// The given endpoints that now lead to a different cluster. Empty unless the known cluster responds elsewhere.
  package func endpointsOutside(of cluster: KnownCluster) -> Set<String> {
    let foreignProbes = probes.filter { $0.isGiven && !$0.members.isEmpty && !cluster.recognizes($0) }
    let endpoints = Set(foreignProbes.map(\.endpoint))
    guard clusterID == cluster.id, reached.contains(where: { !endpoints.contains($0.endpoint) }) else { return [] }
    return endpoints
  }

  /// The endpoints that a session should use. Serving members are preferred, and among those the given endpoints.
  package func bestEndpoints(without excluded: Set<String>) -> [String] {
    let responding = probes.filter { isFromExpectedMember($0) && !$0.isLearner && !excluded.contains($0.endpoint) }
    return responding.preferring { condition(of: $0) == .serving }.preferring(\.isGiven).map(\.endpoint)
  }
}
