import EtcdAPI
import Synchronization

/// Keeps the members that clients have discovered, so that the clients can fail over. All clients with the same
/// endpoints and TLS settings may share one roster.
package final class MemberRoster: Sendable, Equatable {
  private struct State {
    var cluster: KnownCluster?
    var foreignEndpoints: Set<String> = []
    var nextVerification = ContinuousClock.now
    var verificationBackoff = Duration.zero
  }

  /// The longest pause between verifications, which keep failing if the client is behind a port forward.
  private static let verificationBackoffMax = Duration.seconds(60)

  private let state = Mutex(State())

  package init() {}

  package static func == (one: MemberRoster, other: MemberRoster) -> Bool { one === other }

  /// The discovered cluster; nil until a member has returned the member list.
  package var cluster: KnownCluster? { state.withLock { $0.cluster } }

  /// The endpoints that the user has given, but that now lead to a different cluster. They are not used.
  package var foreignEndpoints: Set<String> {
    get { state.withLock { $0.foreignEndpoints } }
    set { state.withLock { $0.foreignEndpoints = newValue } }
  }

  func learn(_ members: [Member], from header: ResponseHeader, at given: Endpoint?) {
    state.withLock { state in
      var cluster = KnownCluster(id: header.clusterID, continuing: state.cluster)
      cluster.learn(members, from: header.memberID, at: given)
      if cluster.candidates != state.cluster?.candidates {
        state.nextVerification = .now
        state.verificationBackoff = .zero
      }
      state.cluster = cluster
    }
  }

  /// Returns the untrusted addresses if a verification is due, and schedules the next one with exponential backoff.
  func takeUnverified() -> [String] {
    state.withLock { state in
      guard let cluster = state.cluster, state.nextVerification <= .now else { return [] }
      state.nextVerification = .now + state.verificationBackoff
      state.verificationBackoff = min(state.verificationBackoff * 2 + .seconds(1), Self.verificationBackoffMax)
      return cluster.candidates.filter { !cluster.trusts($0) }
    }
  }

  func trust(_ url: String, in clusterID: UInt64) {
    state.withLock { if $0.cluster?.id == clusterID { $0.cluster?.trust(url) } }
  }
}
