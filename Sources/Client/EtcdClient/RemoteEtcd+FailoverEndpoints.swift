import EtcdAPI

// For a client with a ``MemberRoster``.
extension RemoteEtcd {
  package var roster: MemberRoster? { configuration.roster }

  /// The endpoints of the configuration, whether they are in use or not.
  package var givenEndpoints: [String] { configuration.endpoints }

  /// The address of the member that is used in place of the given endpoints; nil if one of those is.
  package var failover: String? {
    guard roster != nil, let last = connector.lastEndpoint, !connector.given.contains(last) else { return nil }
    return last.text
  }

  /// Brings the roster up to date, and tries to prove the addresses that it doesn't trust yet.
  package func learnMembers() async {
    guard (try? await memberList(MemberListRequest())) != nil else { return }
    await connector.failoverEndpoints?.prove()
  }

  /// Moves to the first of these endpoints that may be used, unless one of them is in use. Open calls end where they
  /// are. Watches move too: on a frozen member, they would wait until the connection is given up.
  package func use(oneOf texts: [String]) async {
    let usable = connector.endpoints
    let wanted = texts.compactMap { try? Endpoint($0) }.filter(usable.contains)
    guard let first = wanted.first else { return }
    if !wanted.contains(connector.lastEndpoint ?? connector.given[0]) {
      connector.leave(for: first)
      _ = try? await connector.connection(until: .now + commandTimeout, .oneRound)
    }
    guard let live = connector.live else { return }
    for watch in openWatches.withLock({ $0.compactMap(\.watch) }) { watch.move(to: live) }
  }
}
