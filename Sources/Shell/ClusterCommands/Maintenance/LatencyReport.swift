import ShellLanguage
import ShellOutput

/// A summary of many calls: rates, percentiles and a histogram.
///
///     10000 puts in 2.31 s: 4329 a second from 10 clients
///     half within 2.10 ms, 90% 3.90 ms, 99% 8.02 ms, 99.9% 17.1 ms, all 18.2 ms
///
///       1.00 ms  ====                                         512
///       2.00 ms  ========================================    4871
///       5.00 ms  ================================            3900
struct LatencyReport {
  private let figures: Load.Figures
  /// The latencies in seconds, in ascending order.
  private let sorted: [Double]

  private static let maxBarWidth = 40

  init(_ figures: Load.Figures) {
    self.figures = figures
    sorted = figures.latencies.sorted()
  }

  /// A latency percentile, specified in thousandths: 990 is the 99th percentile.
  func latency(at thousandth: Int) -> Double {
    if sorted.isEmpty { return 0 }
    let rankRoundedUp = (sorted.count * thousandth + 999) / 1000
    return sorted[min(sorted.count - 1, max(0, rankRoundedUp - 1))]
  }

  func text(_ noun: String, clients: Int) -> String {
    let rate = Int(figures.perSecond.rounded())
    let took = Timing.text(.seconds(figures.seconds))
    var text = "\(sorted.count) \(noun) in \(took): \(rate) a second from \(clients) client\(clients == 1 ? "" : "s")\n"
    for (error, count) in figures.errors.sorted(by: { $0.key < $1.key }) { text += "\(count) failed: \(error)\n" }
    if sorted.isEmpty { return text }
    let marks = [("half within", 500), ("90%", 900), ("99%", 990), ("99.9%", 999), ("all", 1000)]
    text += marks.map { "\($0) \(Timing.text(.seconds(latency(at: $1))))" }.joined(separator: ", ") + "\n\n"

    let bars = histogram
    let largest = bars.map(\.count).max() ?? 1
    for (limit, count) in bars {
      let label = Timing.text(.seconds(limit))
      let bar = String(repeating: "=", count: (count * Self.maxBarWidth + largest - 1) / largest)  // Rounded up.
      let number = String(count)
      // Right-align the label in 9 columns and the number in 8.
      text += String(repeating: " ", count: max(0, 9 - label.columnCount)) + label + "  " + bar
      text += String(repeating: " ", count: Self.maxBarWidth - bar.count + max(0, 8 - number.count)) + number + "\n"
    }
    return text
  }

  /// The number of calls in each bucket. The buckets have upper limits of 1, 2, 5, 10, 20, 50 … microseconds. Empty
  /// buckets at either end are omitted.
  var histogram: [(limit: Double, count: Int)] {
    var bars: [(limit: Double, count: Int)] = []
    var position = 0
    var microseconds = 1.0
    while position < sorted.count {
      for step in [1.0, 2, 5] where position < sorted.count {
        let limit = microseconds * step / 1e6
        let end = sorted[position...].firstIndex { $0 > limit } ?? sorted.count
        if end > position || !bars.isEmpty { bars.append((limit, end - position)) }
        position = end
      }
      microseconds *= 10
    }
    return bars
  }

  var records: Records {
    let failed = figures.errors.values.reduce(0, +)
    var row: [Records.Field] = [.count(sorted.count), .count(failed), .decimal(figures.perSecond)]
    for thousandth in [500, 900, 990, 999, 1000] { row.append(.count(Int(latency(at: thousandth) * 1e6))) }
    return Records(
      ["calls", "failed", "per second", "p50 us", "p90 us", "p99 us", "p999 us", "slowest us"], rows: [row])
  }
}
