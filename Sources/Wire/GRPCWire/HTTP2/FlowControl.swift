/// Flow control limits the payload of DATA frames, for each stream and for the connection (RFC 9113, 5.2).
enum FlowControl {
  static let maxWindow = Int(Int32.max)

  /// Widens a send window; nil if it would overflow. A window can be negative after the peer reduced its settings.
  static func widened(_ window: Int, by increment: Int) -> Int? {
    let wider = window + increment
    return wider <= maxWindow ? wider : nil
  }
}

/// The window for data from the peer. It is widened in large steps, by the size of the messages that were consumed:
///
///     |<------------------- capacity ------------------->|
///     | unconsumed messages | available | to be granted  |
///
/// An incomplete message doesn't count as unconsumed, since a message larger than the window must be able to arrive. So
/// a stream holds at most `capacity` and one message of the maximum size.
struct ReceiveWindow: Equatable {
  var capacity: Int
  private(set) var available: Int
  private(set) var unconsumed = 0

  /// The most bytes to accumulate before a WINDOW_UPDATE. Waiting for half of a large window would reduce throughput.
  private static var maxStep: Int { 1 << 20 }

  init(capacity: Int) {
    self.capacity = capacity
    available = capacity
  }

  /// The most bytes that may have to be buffered. This exceeds `capacity` after a reduction, because grants are final.
  var committed: Int { max(capacity, unconsumed + available) }

  /// Returns false if the peer exceeds the window.
  mutating func receive(_ count: Int) -> Bool {
    available -= count
    return available >= 0
  }

  /// Counts a complete message as unconsumed until `consume` is called for it.
  mutating func hold(_ count: Int) {
    unconsumed += count
  }

  mutating func consume(_ count: Int) {
    unconsumed -= count
  }

  /// The increment to send in a WINDOW_UPDATE now, which is then counted as sent; nil if it is still too small.
  mutating func grant() -> Int? {
    let increment = capacity - unconsumed - available
    guard increment >= min(capacity / 2, Self.maxStep) else { return nil }
    available += increment
    return increment
  }
}

/// Measures how fast a stream's data arrives, once for each full window.
struct ArrivalRate {
  /// The latest measurement, until it has been used to resize the window.
  var bytesPerSecond: Int?
  private var byteCount = 0
  private var start: UInt64 = 0

  /// `now` is in nanoseconds on a monotonic clock.
  mutating func record(_ count: Int, at now: UInt64, window: Int) {
    if byteCount == 0 { start = now }
    byteCount += count
    guard byteCount >= window else { return }
    let nanoseconds = now > start ? Int(now - start) : 1
    bytesPerSecond = byteCount * 1_000_000_000 / nanoseconds
    byteCount = 0
  }
}
