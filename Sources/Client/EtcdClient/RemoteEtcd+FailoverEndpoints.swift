import EtcdAPI

// Failover to members that the user didn't list. It requires a ``MemberRoster``, which keeps the discovered members.
extension RemoteEtcd {
  package var roster: MemberRoster? { configuration.roster }

  /// The endpoints of the configuration, whether they are in use or not.
  package var givenEndpoints: [String] { configuration.endpoints }

  /// The address of the member to which the client has failed over; nil while it uses a configured endpoint.
  package var failover: String? {
    guard roster != nil, let last = connector.lastEndpoint, !connector.given.contains(last) else { return nil }
    return last.text
  }

  /// Brings the roster up to date, and tries to verify the addresses that it doesn't trust yet.
  package func learnMembers() async {
    guard (try? await memberList(MemberListRequest())) != nil else { return }
    await connector.failoverEndpoints?.verifyAddresses()
  }

  /// Switches to the first usable one of these endpoints, unless one of them is already in use. Open calls finish on
  /// the old connection. Watches move at once, because on a frozen member they would hang until the connection fails.
  package func use(oneOf urls: [String]) async {
    let usable = connector.endpoints
    let wanted = urls.compactMap { try? Endpoint($0) }.filter(usable.contains)
    guard let first = wanted.first else { return }
    let current = connector.lastEndpoint ?? connector.given[0]
    if !wanted.contains(current) {
      connector.leave(for: first)
      _ = try? await connector.connection(until: .now + commandTimeout, .oneRound)
    }
    guard let live = connector.live else { return }
    for watch in openWatches.withLock({ $0.compactMap(\.watch) }) { watch.move(to: live) }
  }
}
