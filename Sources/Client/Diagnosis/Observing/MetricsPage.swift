import EtcdAPI
import Platform

/// A member's metrics at one time, or their growth between two times.
package struct MetricsPage: Sendable {
  package typealias Labels = [String: String]

  /// A histogram of durations in seconds.
  package struct Histogram {
    package var count: Double
    var sum: Double
    /// The number of samples at or below each bound, as in Prometheus.
    fileprivate var buckets: [(bound: Double, count: Double)]

    package var mean: Double { sum / count }

    /// The fraction of the samples that are known to be longer than `seconds`.
    func share(above seconds: Double) -> Double {
      guard let countWithin = buckets.filter({ $0.bound >= seconds }).map(\.count).min() else { return 0 }
      return 1 - countWithin / count
    }

    /// True if the mean is above the limit. To rule out outliers, most of two or more samples must be above half of it.
    func isMostly(above limit: Double) -> Bool { count >= 2 && mean > limit && share(above: limit / 2) > 0.5 }
  }

  private static let names = Set(Metric.allCases.map(\.rawValue))
  private static let suffixes = ["", "_bucket", "_sum", "_count"]
  private static let wanted = Set(names.flatMap { name in suffixes.map { name + $0 } })
  /// The seconds by which a process's reported start time may shift when the system clock is adjusted.
  private static let startTimeTolerance = 2.0

  private var series: [String: [Labels: Double]] = [:]
  /// When the page was received. The member produced it between ``requestTime`` and this time.
  let time: ContinuousClock.Instant
  var requestTime: ContinuousClock.Instant
  var downloadTime = Duration.zero
  /// The URL from which the page was fetched.
  var url = ""
  /// In the result of ``growth(since:)``, the time between the two pages.
  var seconds = 0.0
  /// The offset of the member's clock; nil if the response had no `Date` header.
  var clock: ServerClock?

  /// Parses Prometheus's text format.
  package init(_ text: String, time: ContinuousClock.Instant = .now) {
    self.time = time
    requestTime = time
    var text = text
    text.withUTF8 { page in
      guard var start = page.baseAddress else { return }
      let end = start + page.count
      while start < end {
        var length = end - start
        if let newline = memchr(start, Int32(UInt8(ascii: "\n")), length) {
          length = UnsafeRawPointer(newline) - UnsafeRawPointer(start)
        }
        parse(line: UnsafeBufferPointer(start: start, count: length))
        start += length + 1
      }
    }
  }

  /// Parses `name{label="text",…} value`, and ignores anything else.
  private mutating func parse(line: UnsafeBufferPointer<UInt8>) {
    let space = UInt8(ascii: " ")
    guard line.count > 2, line[0] != UInt8(ascii: "#") else { return }
    // Most of etcd's page consists of `grpc_…` counters that are zero, so skip those cheaply.
    if line[0] == UInt8(ascii: "g"), line[line.count - 2] == space, line[line.count - 1] == UInt8(ascii: "0") { return }
    var nameEnd = 0
    while nameEnd < line.count, line[nameEnd] != space, line[nameEnd] != UInt8(ascii: "{") { nameEnd += 1 }
    let name = String(decoding: UnsafeBufferPointer(rebasing: line[..<nameEnd]), as: UTF8.self)
    guard Self.wanted.contains(name) else { return }
    var labels = Labels()
    var valueStart = nameEnd
    if let closingBrace = line[nameEnd...].lastIndex(of: UInt8(ascii: "}")) {
      labels = Self.parse(labels: line[nameEnd..<closingBrace].dropFirst())
      valueStart = closingBrace + 1
    }
    guard let field = line[valueStart...].split(separator: space).first,
      let value = Double(String(decoding: field, as: UTF8.self)), value.isFinite
    else { return }
    series[name, default: [:]][labels] = value
  }

  private static func parse(labels text: Slice<UnsafeBufferPointer<UInt8>>) -> Labels {
    var labels = Labels()
    for pair in text.split(separator: UInt8(ascii: ",")) {
      guard let equals = pair.firstIndex(of: UInt8(ascii: "=")) else { continue }
      let name = String(decoding: pair[..<equals], as: UTF8.self)
      let quotedValue = pair[(equals + 1)...]
      labels[name] = String(decoding: quotedValue.dropFirst().dropLast(), as: UTF8.self)
    }
    return labels
  }

  /// The sum over all labels; nil if the member doesn't have this metric.
  package subscript(metric: Metric) -> Double? { series[metric.rawValue]?.values.reduce(0, +) }

  /// The sum over the matching labels; 0 if the member doesn't have this metric.
  func sum(_ metric: Metric, where isCounted: (Labels) -> Bool = { _ in true }) -> Double {
    sum(metric.rawValue, isCounted)
  }

  /// The value for one peer. The name of the label that identifies the peer depends on the metric.
  func sum(_ metric: Metric, of peer: UInt64) -> Double {
    let id = memberText(peer)
    return sum(metric) { $0["To"] == id || $0["From"] == id || $0["Remote"] == id }
  }

  func samples(of metric: Metric) -> [Labels: Double] { series[metric.rawValue, default: [:]] }

  /// The number of completed requests by gRPC method, such as `Range`.
  package var requests: [String: Double] {
    samples(of: .requests).reduce(into: [:]) { counts, sample in
      if let method = sample.key["grpc_method"], sample.value > 0 { counts[method, default: 0] += sample.value }
    }
  }

  private func sum(_ name: String, _ isCounted: (Labels) -> Bool) -> Double {
    series[name, default: [:]].filter { isCounted($0.key) }.values.reduce(0, +)
  }

  /// The histogram over the matching labels; nil if it has no samples.
  package func histogram(_ metric: Metric, where isCounted: (Labels) -> Bool = { _ in true }) -> Histogram? {
    let count = sum(metric.rawValue + "_count", isCounted)
    guard count > 0 else { return nil }
    var histogram = Histogram(count: count, sum: sum(metric.rawValue + "_sum", isCounted), buckets: [])
    for (labels, count) in series[metric.rawValue + "_bucket", default: [:]] where isCounted(labels) {
      if let text = labels["le"], let bound = Double(text) { histogram.buckets.append((bound, count)) }
    }
    return histogram
  }

  /// The member that produced this page. Behind a load balancer, that can be any member.
  var memberID: UInt64? { label("server_id", of: .id).flatMap { UInt64($0, radix: 16) } }
  var isLeader: Bool { self[.isLeader] == 1 }
  var version: String? { label("server_version", of: .version) }
  /// True if the member runs etch, which isn't written in Go, and so reports `none` as its Go version.
  var isEtch: Bool { label("server_go_version", of: .goVersion)?.hasPrefix("none") == true }

  private func label(_ name: String, of metric: Metric) -> String? {
    series[metric.rawValue]?.first { $0.value == 1 }?.key[name]  // An info metric marks its current labels with 1.
  }

  /// How much each metric has grown; nil if the counters were reset, or belong to a different member.
  package func growth(since earlier: MetricsPage) -> MetricsPage? {
    let hasSameStartTime = abs(sum(.startTime) - earlier.sum(.startTime)) < Self.startTimeTolerance
    // Also check that a counter hasn't decreased, because exec resets the counters but keeps the start time.
    guard memberID == earlier.memberID, hasSameStartTime, sum(.ranges) >= earlier.sum(.ranges) else { return nil }
    var page = self
    page.seconds = (time - earlier.time) / .seconds(1)
    for (name, samples) in earlier.series {
      for (labels, value) in samples { page.series[name]?[labels]? -= value }
    }
    return page
  }
}

extension Int64 {
  /// Truncates a metric without trapping. The largest quota, `Int64.max`, is out of range once it is a `Double`.
  package init(saturating figure: Double) {
    if let exact = Int64(exactly: figure.rounded(.towardZero)) {
      self = exact
    } else if figure.isNaN {
      self = 0
    } else {
      self = figure > 0 ? .max : .min
    }
  }
}
