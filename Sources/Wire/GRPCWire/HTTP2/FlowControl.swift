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
  private(set) var capacity: Int
  private(set) var available: Int
  private(set) var unconsumed = 0
  private let maxCapacity: Int
  /// The bytes that have come since `roundStart`.
  private var roundBytes = 0
  private var roundStart: UInt64 = 0

  /// In nanoseconds. After the window has doubled, other calls wait at most twice as long behind it.
  private static let fastRound: UInt64 = 500_000_000

  init(capacity: Int, growingTo maxCapacity: Int = 0) {
    (self.capacity, available, self.maxCapacity) = (capacity, capacity, maxCapacity)
  }

  /// Doubles the capacity whenever the link has quickly carried that much.
  mutating func grow(afterReceiving count: Int, at now: UInt64) {
    guard capacity < maxCapacity else { return }
    if roundBytes == 0 { roundStart = now }
    roundBytes += count
    guard roundBytes >= capacity else { return }
    if now <= roundStart + Self.fastRound { capacity = min(2 * capacity, maxCapacity) }
    roundBytes = 0
  }

  /// Returns false if the peer exceeds the window.
  mutating func receive(_ count: Int) -> Bool {
    available -= count
    return available >= 0
  }

  mutating func hold(_ count: Int) {
    unconsumed += count
  }

  mutating func consume(_ count: Int) {
    unconsumed -= count
  }

  /// The increment to send in a WINDOW_UPDATE now, which is then counted as sent; nil if it is below half the capacity.
  mutating func grant() -> Int? {
    let increment = capacity - unconsumed - available
    guard increment >= capacity / 2 else { return nil }
    available += increment
    return increment
  }
}
