import EtcdAPI

extension RemoteEtcd {
  /// Connects without sending a request.
  package func connect() async throws(EtcdError) { _ = try await connector.connection(until: .now + commandTimeout) }

  /// Whether the connected server serves etcd's v2 API. False if there is no connection, or no answer in time.
  package func servesV2Store(within timeout: Duration) async -> Bool {
    guard let endpoint = connector.live?.endpoint else { return false }
    // This page is small, and needs no login.
    let request = PageRequest(path: "/v2/stats/store", dialer: dialer, endpoint: endpoint, deadline: .now + timeout)
    return (try? await request.fetch())?.text.contains(#""getsSuccess""#) == true
  }
}
