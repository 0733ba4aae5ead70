import NIOCore

/// The limits for a connection's peer.
struct Limits {
  /// The maximum number of streams that the peer may have open (server role).
  var maxConcurrentStreams = 1000
  /// The maximum size of a received message in bytes.
  var maxMessageSize = Int(Int32.max)
  /// The maximum size of a decoded header list, counted as in RFC 9113 (name, value and 32 for each field). A stream
  /// that exceeds it is refused. The connection ends if the list is four times as large, or if the encoded block
  /// exceeds the limit, because the compression state is lost.
  var maxHeaderListSize = 65_536
  var maxContinuations = 32  // CONTINUATION frames per header block.
  /// A stream's initial and smallest receive window in bytes. It limits the data in flight, and what a slow consumer
  /// can accumulate.
  var streamWindow = 1 << 20
  /// The limit for the total size of all stream windows that are larger than `streamWindow` (client role).
  var windowBudget = 32 << 20
  /// The connection's receive window in bytes. It limits only the data in flight, and costs no memory.
  var connectionWindow = 32 << 20
  /// The most bytes of incomplete or unconsumed messages on all streams. A server ends a call that exceeds this.
  var maxHeld = 128 << 20
  /// The number of unsent bytes on a stream above which its sender must wait.
  var maxBacklog = 65_536

  /// Rate-limits streams that the peer resets before getting a message (CVE-2023-44487). The limit is high, because a
  /// busy client resets all of its calls when their deadlines pass together.
  var resets = TokenBucket(burst: 10_000, perSecond: 1000)
  var settings = TokenBucket(burst: 100, perSecond: 10)
  /// Rate-limits PINGs. The limit is high, because Go's gRPC sends a PING for nearly every call. A flood can't fill the
  /// memory with acknowledgements, since reading stops while the peer doesn't read.
  var pings = TokenBucket(burst: 100_000, perSecond: 50_000)
  /// Rate-limits WINDOW_UPDATEs for closed streams. The limit is high, because a client sends them while it reads a
  /// response that has already been sent in full. Go's gRPC does so for responses as small as 16 KiB.
  var lateWindowUpdates = TokenBucket(burst: 100_000, perSecond: 50_000)
  /// The minimum time between a client's PINGs, in nanoseconds (server role). See ``PingPolicy``.
  var minPingInterval: UInt64?
  /// Rate-limits frames that have no effect: empty DATA, PRIORITY, unknown types, frames for closed streams.
  var noOpFrames = TokenBucket(burst: 10_000, perSecond: 1000)
}

extension Limits {
  init(_ limits: ServerLimits) {
    self = limits.connection
    maxConcurrentStreams = limits.maxConcurrentStreams
    maxMessageSize = limits.maxMessageSize
    minPingInterval = UInt64(max(0, TimeAmount(limits.minPingInterval).nanoseconds))
  }
}

/// A rate limiter that allows `burst` events at once, and `perSecond` on average.
struct TokenBucket: Equatable {
  let burst: Int
  let perSecond: Int
  private var tokens: Int
  private var lastRefill: UInt64 = 0

  init(burst: Int, perSecond: Int) {
    self.burst = burst
    self.perSecond = perSecond
    self.tokens = burst
  }

  /// Takes a token; returns false if there is none. `now` is in nanoseconds on a monotonic clock.
  mutating func take(now: UInt64) -> Bool {
    let nanosecondsEach = 1_000_000_000 / UInt64(perSecond)
    let earned = (now - lastRefill) / nanosecondsEach
    if earned > 0 {
      lastRefill += earned * nanosecondsEach
      tokens = Int(min(UInt64(burst), UInt64(tokens) + min(earned, UInt64(burst))))
    }
    guard tokens > 0 else { return false }
    tokens -= 1
    return true
  }
}
