import GRPCWire

/// The addresses of discovered members to which a client may fail over, besides the endpoints that the user has given.
struct FailoverEndpoints: Sendable {
  let roster: MemberRoster  // Keeps the discovered members, and which of their addresses are trusted.
  let given: [Endpoint]
  let dialer: MemberDialer

  var endpoints: [Endpoint] {
    guard let cluster = roster.cluster else { return [] }
    return usable(cluster.candidates.filter(cluster.trusts))
  }

  /// The endpoints for these URLs, except for given ones and those that would make a TLS client use plain text.
  private func usable(_ urls: [String]) -> [Endpoint] {
    urls.compactMap { try? Endpoint($0) }.filter { endpoint in
      !given.contains { $0.address == endpoint.address } && !dialer.isDowngrade(endpoint)
    }
  }

  func learn(_ list: MemberList, at endpoint: Endpoint) {
    roster.learn(list.members, from: list.header, at: given.contains(endpoint) ? endpoint : nil)
  }

  /// Connects to a given endpoint or a failover endpoint, unless the roster has ruled it out.
  func connect(
    to endpoint: Endpoint, progress: @escaping MemberDialer.Progress
  ) async throws(ConnectionFailure) -> GRPCConnection {
    if roster.foreignEndpoints.contains(endpoint.text) {
      throw ConnectionFailure(
        cause: "the server at this address belongs to a different cluster",
        remedy: "to switch to that cluster, use `connect` with this address")
    }
    guard given.contains(endpoint) || endpoints.contains(endpoint) else { throw .silent }  // It is no longer usable.
    return try await dialer.connect(to: endpoint, in: roster.cluster, progress: progress)
  }

  /// Verifies the addresses that the roster doesn't trust yet.
  func verifyAddresses() async {
    guard let clusterID = roster.cluster?.id else { return }
    await withDiscardingTaskGroup { group in
      for endpoint in usable(roster.takeUnverified()) {
        group.addTask {
          if await dialer.trusts(endpoint) { roster.trust(endpoint.text, in: clusterID) }
        }
      }
    }
  }
}
