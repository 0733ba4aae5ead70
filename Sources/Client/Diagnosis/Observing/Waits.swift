/// The times that calls to one member have taken during a study.
package struct Waits: Sendable {
  package struct Times: Sendable {
    /// A machine may stall for as long as a few calls take.
    private static let countForMedian = 8

    /// In seconds, in rising order.
    private var sorted: [Double] = []

    mutating func add(_ times: [Duration]) { sorted = (sorted + times.map { $0 / .seconds(1) }).sorted() }

    var count: Int { sorted.count }
    var quickest: Double? { sorted.first }

    /// The median in seconds; of a few calls, the quickest.
    package var typical: Double? { sorted.count >= Self.countForMedian ? sorted[sorted.count / 2] : quickest }

    /// How much longer the typical call took than the quickest.
    var spread: Double { (typical ?? 0) - (quickest ?? 0) }

    /// True if most calls took about equally long, as they do over a distance, and don't in a queue.
    var areSteady: Bool {
      guard let quickest, sorted.count >= 3 else { return false }
      return sorted[(sorted.count - 1) * 3 / 4] <= quickest * 1.25 + 0.03
    }
  }

  /// A call that the member answers from its memory.
  var way = Times()
  /// A linearizable read.
  package var read = Times()
  /// A request that goes through the log.
  package var write = Times()

  /// The shortest time that a read has waited for other members. A busy machine only makes some reads slower.
  var distance: Double? { read.quickest.map { max(0, $0 - (way.quickest ?? 0)) } }
}

extension Observation {
  /// Nil without a study, or if the member wasn't timed.
  package func waits(at probe: Probe) -> Waits? { study?.waits[probe.endpoint] }
}
