import Synchronization

/// Counts values by upper bounds.
///
///     bounds      0.001   0.002   0.004
///     slots     2       0       1       3        <- 3 above all bounds
///     written as  2       2       3    +Inf 6    <- each bucket includes the ones before it
///
/// An observation takes two atomic operations. The total count is the sum of the slots, so it always matches the
/// buckets; `sum` may be an observation ahead or behind.
public final class Histogram: Sendable {
  /// Ascending upper bounds, each inclusive.
  public let bounds: [Double]
  private let slots: [Counter]  // One for each bound, and one for the values above all bounds.
  private let sumBits = Atomic<UInt64>(0)  // The bit pattern of `sum`.

  public init(bounds: [Double]) {
    precondition(zip(bounds, bounds.dropFirst()).allSatisfy { $0 < $1 }, "bounds must ascend")
    self.bounds = bounds
    slots = (0...bounds.count).map { _ in Counter() }
  }

  public func observe(_ value: Double, times: Int = 1) {
    slots[bounds.firstIndex { value <= $0 } ?? bounds.count].add(times)
    var current = sumBits.load(ordering: .relaxed)
    while true {
      let next = (Double(bitPattern: current) + value * Double(times)).bitPattern
      let attempt = sumBits.weakCompareExchange(expected: current, desired: next, ordering: .relaxed)
      if attempt.exchanged { return }
      current = attempt.original
    }
  }

  public func observe(_ duration: Duration) {
    let (seconds, attoseconds) = duration.components
    observe(Double(seconds) + Double(attoseconds) / 1e18)
  }

  public var sum: Double { Double(bitPattern: sumBits.load(ordering: .relaxed)) }
  public var count: UInt64 { slots.reduce(0) { $0 + $1.value } }

  /// The number of values up to each bound, followed by the total.
  var cumulativeCounts: [UInt64] {
    var total: UInt64 = 0
    return slots.map { slot in
      total += slot.value
      return total
    }
  }
}

extension [Double] {
  /// Bounds that double: `first`, 2 `first`, 4 `first`, …
  public static func doubling(from first: Double, count: Int) -> [Double] {
    (0..<count).map { first * Double(1 << $0) }
  }
}
