import Synchronization

/// The watches that ``ServerIdentity`` has opened. A member counts them in its metrics like those of any other client.
package final class IdentityWatchLog: Sendable {
  /// The number of watches to remember, which is far more than one health check opens.
  private static let watchesMax = 1000

  private let watches = Mutex<[(memberID: UInt64, time: ContinuousClock.Instant)]>([])

  func record(at memberID: UInt64) {
    watches.withLock { watches in
      watches.append((memberID, .now))
      if watches.count > Self.watchesMax { watches.removeFirst() }
    }
  }

  /// How many of the watches a member answered between two times.
  package func count(at memberID: UInt64, from start: ContinuousClock.Instant, to end: ContinuousClock.Instant) -> Int {
    watches.withLock { watches in watches.count { $0.memberID == memberID && start < $0.time && $0.time <= end } }
  }
}

extension RemoteEtcd {
  package var identityWatches: IdentityWatchLog { dialer.identityWatches }
}
