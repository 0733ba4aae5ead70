/// Limits how often a client may send PINGs. The rules are those of Go's gRPC server, which etcd's clients expect.
///
/// A PING within `minInterval` of the previous one is a strike, as is one within two hours while no call is open. After
/// the server sends HEADERS or DATA, the next PING is allowed and the strikes are reset, because Go's clients send a
/// PING for nearly every response. The third strike in a row ends the connection.
struct PingPolicy {
  let minInterval: UInt64
  private var last: UInt64?
  private var strikes = 0
  private var hasSentSincePing = false

  init(minInterval: UInt64) {
    self.minInterval = minInterval
  }

  mutating func recordHeadersOrDataSent() {
    hasSentSincePing = true
  }

  /// Returns false if the connection must be closed. `now` is in nanoseconds.
  mutating func permits(now: UInt64, isIdle: Bool) -> Bool {
    defer { last = now }
    if hasSentSincePing {
      hasSentSincePing = false
      strikes = 0
      return true
    }
    if let last, now < last + (isIdle ? Self.idleInterval : minInterval) { strikes += 1 }
    return strikes <= Self.maxStrikes
  }

  private static let maxStrikes = 2
  private static let idleInterval: UInt64 = 7_200_000_000_000  // Two hours.
}
