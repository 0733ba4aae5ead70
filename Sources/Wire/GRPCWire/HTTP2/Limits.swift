import NIOCore

/// The limits for a connection's peer.
struct Limits {
  /// The maximum number of streams that the peer may have open (server role).
  var maxConcurrentStreams = 1000
  /// The maximum size of a received message in bytes.
  var maxMessageSize = Int(Int32.max)
  /// The maximum size of a decoded header list, counted as in RFC 9113 (name, value and 32 for each field). A stream that
  /// exceeds it is refused. The connection ends if the list is four times as large, or if the encoded block exceeds the
  /// limit, because the compression state is lost.
  var maxHeaderListSize = 65_536
  var maxContinuations = 32
  /// A stream's initial and smallest receive window in bytes. It limits the data in flight, and what a slow consumer can
  /// accumulate.
  var streamWindow = 1 << 20
  /// The bytes that the windows larger than `streamWindow` may have in total (client role).
  var windowBudget = 32 << 20
  /// Limits only the data in flight, and costs no memory.
  var connectionWindow = 32 << 20
  /// The maximum size of incomplete or unconsumed messages on all streams. A call that exceeds this is ended (server role).
  var maxHeld = 128 << 20
  /// Bytes waiting for a stream's send window, above which the producer must wait.
  var maxBacklog = 65_536

  /// Streams that the peer opens and resets before it gets a message (CVE-2023-44487). High, because all calls of a busy
  /// client end like that when their deadlines pass together.
  var resets = TokenBucket(burst: 10_000, perSecond: 1000)
  var settings = TokenBucket(burst: 100, perSecond: 10)
  /// High, because Go's gRPC sends a PING for nearly every call. A flood of PINGs could only accumulate responses,
  /// which is prevented by not reading from a peer that doesn't read.
  var pings = TokenBucket(burst: 100_000, perSecond: 50_000)
  /// WINDOW_UPDATEs for closed streams. High, because a client sends them while it reads a response that has already
  /// been sent in full. Go's gRPC does so for responses as small as 16 KiB.
  var lateWindowUpdates = TokenBucket(burst: 100_000, perSecond: 50_000)
  /// An additional limit for a server's clients, in nanoseconds.
  var minPingInterval: UInt64?
  /// Frames that cause work without content: empty DATA, PRIORITY, unknown types, frames for closed streams.
  var idleFrames = TokenBucket(burst: 10_000, perSecond: 1000)
}

extension Limits {
  init(_ limits: ServerLimits) {
    self = limits.connection
    maxConcurrentStreams = limits.maxConcurrentStreams
    maxMessageSize = limits.maxMessageSize
    minPingInterval = UInt64(max(0, TimeAmount(limits.minPingInterval).nanoseconds))
  }
}

/// A token bucket.
struct TokenBucket: Equatable {
  let burst: Int
  let perSecond: Int
  private var left: Int
  private var refilled: UInt64 = 0

  init(burst: Int, perSecond: Int) {
    self.burst = burst
    self.perSecond = perSecond
    self.left = burst
  }

  /// Takes a token; returns false if there is none. `now` is in nanoseconds on a monotonic clock.
  mutating func take(now: UInt64) -> Bool {
    let nanosecondsEach = 1_000_000_000 / UInt64(perSecond)
    let earned = (now - refilled) / nanosecondsEach
    if earned > 0 {
      refilled += earned * nanosecondsEach
      left = Int(min(UInt64(burst), UInt64(left) + min(earned, UInt64(burst))))
    }
    guard left > 0 else { return false }
    left -= 1
    return true
  }
}
