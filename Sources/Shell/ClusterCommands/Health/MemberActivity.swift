import Diagnosis
import ShellOutput

/// The activity of a member between two samples.
struct MemberActivity: Sendable {
  /// The gRPC methods that `top` itself calls. They are left out of the request rates.
  private static let ownMethods = ["Status", "MemberList"]
  private static let maxListedMethods = 5

  let probe: Probe
  let condition: Observation.Condition
  /// The number of log entries that the member has still to apply.
  let lag: UInt64?
  let isLeader: Bool?
  private let earlier: Probe?
  /// The increase of each metric between the two samples.
  private let growth: MetricsPage?

  /// Returns the activity of each endpoint, and of each member that has no endpoint.
  static func all(from earlier: Observation, to later: Observation) -> [MemberActivity] {
    later.probes.map { probe in
      let before = earlier.probes.first { $0.endpoint == probe.endpoint }
      return MemberActivity(
        probe: probe, condition: later.condition(of: probe), lag: later.lag(of: probe),
        isLeader: later.isLeading(probe), earlier: before,
        growth: before?.metrics.flatMap { probe.metrics?.growth(since: $0) })
    }
  }

  /// Revisions per second.
  var writes: Double? {
    guard let before = earlier?.revision, let now = probe.revision, now >= before else { return nil }
    return Double(now - before) / seconds
  }

  var reads: Double? { growth?[.ranges].map { $0 / seconds } }
  var watches: Int64? { probe.number(.watchers) }
  /// The bytes sent to clients per second.
  var sent: Double? { growth?[.bytesToClients].map { $0 / seconds } }
  /// The average time of an fsync in milliseconds; nil if there was none.
  var syncTime: Double? { growth?.histogram(.fsync).map { $0.mean * 1000 } }

  /// Requests per second by method, with the most frequent first.
  var requests: [(method: String, rate: Double)] {
    guard let counts = growth?.requests else { return [] }
    let rates = counts.filter { !Self.ownMethods.contains($0.key) }.map { (method: $0.key, rate: $0.value / seconds) }
    return rates.sorted { first, second in
      if first.rate != second.rate { return first.rate > second.rate }
      return first.method < second.method
    }
  }

  /// The time between the samples. It is at least a millisecond, because counts are divided by it.
  private var seconds: Double {
    let elapsed = probe.time - (earlier ?? probe).time
    return max(elapsed / .seconds(1), 0.001)
  }

  /// - Parameter isForProgram: adds the requests, and allows only Boolean values in `leader`.
  static func records(_ activities: [MemberActivity], isForProgram: Bool) -> Records {
    var records = Records(["endpoint", "leader", "writes", "reads", "watches", "fsync ms", "sent", "size"])
    if isForProgram { records.names.append("requests") }
    for activity in activities {
      var row = activity.row(isForProgram: isForProgram)
      if isForProgram { row.append(activity.requestRecords) }
      records.rows.append(row)
    }
    return records.laidOut(TableLayout(["endpoint": .address(.essential), "leader": .essential]))
  }

  private var requestRecords: Records.Field {
    if growth == nil { return .nothing }
    return .records(Records(["method", "rate"], rows: requests.map { [.text($0.method), .decimal($0.rate)] }))
  }

  /// A line such as `node-a: 120 Range, 30 Put requests per second`; nil if there were no requests.
  var requestsText: String? {
    let kinds = requests.prefix(Self.maxListedMethods).map {
      "\(decimal($0.rate, places: $0.rate < 10 ? 1 : 0)) \($0.method)"
    }
    return kinds.isEmpty ? nil : "\(probe.name): \(kinds.joined(separator: ", ")) requests per second"
  }

  private func row(isForProgram: Bool) -> [Records.Field] {
    if let statusPlaceholder = condition.statusPlaceholder {
      let emptyMeasurements = [Records.Field](repeating: .nothing, count: 6)
      return [.text(probe.endpoint), isForProgram ? .nothing : condition.field(statusPlaceholder)] + emptyMeasurements
    }
    func field(_ number: Double?) -> Records.Field { number.map { .decimal($0) } ?? .nothing }
    return [
      .text(probe.endpoint), isLeader.map { .flag($0) } ?? .nothing, field(writes), field(reads),
      watches.map { .count($0) } ?? .nothing, field(syncTime), sent.map { .size(Int64(saturating: $0)) } ?? .nothing,
      probe.size.map { .size($0) } ?? .nothing,
    ]
  }
}

extension [MemberActivity] {
  var sortedByName: [MemberActivity] { sorted { $0.probe.name.sortsNaturally(before: $1.probe.name) } }
}

extension Diagnosis {
  /// The worst finding, and a note about members whose metrics are unavailable.
  var remarks: [String] {
    var remarks: [String] = []
    if let voters = observation.voters, voters.areTooFew {
      remarks.append("there is no quorum: \(voters.shortage)")
    } else if severity > .note, let worst = findings.first(where: { $0.severity == severity }) {
      remarks.append(worst.text)
    }
    let names = observation.probes.filter { $0.metricsFailure != nil }.map(\.name).joined(separator: ", ")
    if observation.probes.contains(where: \.mayServeMetricsElsewhere) {
      remarks.append("no metrics from \(names); if metrics are served on a separate port, pass --metrics-urls")
    } else if !names.isEmpty {
      remarks.append("no metrics from \(names)")
    }
    return remarks
  }
}
