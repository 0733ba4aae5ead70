import EtcdAPI
import GRPCWire

/// What a server tells a client that sends no password or token, whichever cluster it belongs to.
package struct ServerSummary: Sendable {
  package var endpoint: String
  /// The server's IDs and revision; nil if it accepts connections, but doesn't answer.
  package var header: ResponseHeader?
  /// The cluster's members; empty if the server lists them only after a login.
  package var members: [Member] = []
  /// True if the server has a leader. That implies quorum, because a leader steps down within seconds of losing it.
  package var hasLeader = false
}

extension RemoteEtcd {
  /// Asks a server about its cluster. Returns nil if there is no server that this client can talk to.
  package func summary(ofServerAt url: String, dialTimeout: Duration) async -> ServerSummary? {
    guard let endpoint = try? Endpoint(url), let target = try? dialer.tls.target(for: endpoint) else { return nil }
    let timeout = min(dialer.timeout, commandTimeout)
    do throws(GRPCConnectionError) {
      let connection = try await GRPCConnection.connect(
        to: target, on: dialer.loop, dialTimeout: min(dialTimeout, timeout), timeout: timeout)
      defer { connection.close(graceful: false) }
      return await ServerIdentity(endpoint: endpoint, connection: connection, dialer: dialer, timeout: timeout)
        .summary()
    } catch {
      guard case .timedOut(isConnected: true) = error else { return nil }
      return ServerSummary(endpoint: url)
    }
  }
}
