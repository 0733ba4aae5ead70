import EtcdClient

extension KnownCluster {
  func isListed(by probe: Probe) -> Bool { probe.header.map { isListed(probe.members, by: $0) } ?? false }
}

extension Observation {
  /// The given endpoints at which another cluster answers, while the known one answers elsewhere.
  package func strangers(to cluster: KnownCluster) -> Set<String> {
    let strangers = Set(
      probes.filter { $0.isGiven && !$0.members.isEmpty && !cluster.isListed(by: $0) }.map(\.endpoint))
    return clusterID == cluster.id && reached.contains { !strangers.contains($0.endpoint) } ? strangers : []
  }

  /// The endpoints that are best to work with: those that serve or else those that answer, and given ones before others.
  package func bestEndpoints(without strangers: Set<String>) -> [String] {
    let answering = probes.filter { isOwnAnswer($0) && !$0.isLearner && !strangers.contains($0.endpoint) }
    let serving = answering.filter { condition(of: $0) == .serving }
    let best = serving.isEmpty ? answering : serving
    return (best.contains(where: \.isGiven) ? best.filter(\.isGiven) : best).map(\.endpoint)
  }
}
