import Diagnosis
import ShellOutput

/// The activity of a member between two looks.
struct MemberActivity: Sendable {
  let probe: Probe
  let condition: Observation.Condition
  /// The number of log entries that the member has still to apply.
  let lag: UInt64?
  let isLeader: Bool?
  private let earlier: Probe?
  private let growth: MetricsPage?

  /// One for each endpoint, and for each member that none names.
  static func all(from earlier: Observation, to later: Observation) -> [MemberActivity] {
    later.probes.map { probe in
      let before = earlier.probes.first { $0.endpoint == probe.endpoint }
      return MemberActivity(
        probe: probe, condition: later.condition(of: probe), lag: later.lag(of: probe),
        isLeader: later.isLeading(probe),
        earlier: before,
        growth: before?.metrics.flatMap { probe.metrics?.growth(since: $0) })
    }
  }

  /// Revisions a second.
  var writes: Double? {
    guard let before = earlier?.revision, let now = probe.revision, now >= before else { return nil }
    return Double(now - before) / seconds
  }

  var reads: Double? { growth?[.ranges].map { $0 / seconds } }
  var watches: Int64? { probe.number(.watchers) }
  /// Bytes a second.
  var sent: Double? { growth?[.bytesToClients].map { $0 / seconds } }
  /// The average time of an fsync in milliseconds; nil if there was none.
  var syncTime: Double? { growth?.times(.fsync).map { $0.mean * 1000 } }

  /// Calls a second by their method, the most frequent first. Those with which `top` asks are left out.
  var requests: [(method: String, rate: Double)] {
    (growth?.requests ?? [:]).filter { !["Status", "MemberList"].contains($0.key) }.map { ($0.key, $0.value / seconds) }
      .sorted { ($1.rate, $0.method) < ($0.rate, $1.method) }
  }

  private var seconds: Double { max((probe.time - (earlier ?? probe).time) / .seconds(1), 0.001) }

  /// - Parameter isForProgram: adds the requests, and keeps `leader` to true and false.
  static func records(_ activities: [MemberActivity], isForProgram: Bool) -> Records {
    Records(
      ["endpoint", "leader", "writes", "reads", "watches", "fsync ms", "sent", "size"]
        + (isForProgram ? ["requests"] : []),
      rows: activities.map { $0.row(isForProgram: isForProgram) + (isForProgram ? [$0.requestRecords] : []) })
  }

  private var requestRecords: Records.Field {
    growth == nil
      ? .nothing : .records(Records(["method", "rate"], rows: requests.map { [.text($0.method), .decimal($0.rate)] }))
  }

  /// `node-a: 120 Range, 30 Put a second`; nil without requests.
  var requestsText: String? {
    let kinds = requests.prefix(5).map { "\(decimal($0.rate, places: $0.rate < 10 ? 1 : 0)) \($0.method)" }
    return kinds.isEmpty ? nil : "\(probe.name): \(kinds.joined(separator: ", ")) a second"
  }

  private func row(isForProgram: Bool) -> [Records.Field] {
    if let absence = condition.absence {
      return [.text(probe.endpoint), isForProgram ? .nothing : .text(absence)] + Array(repeating: .nothing, count: 6)
    }
    func field(_ number: Double?) -> Records.Field { number.map { .decimal($0) } ?? .nothing }
    return [
      .text(probe.endpoint), isLeader.map { .flag($0) } ?? .nothing, field(writes), field(reads),
      watches.map { .count($0) } ?? .nothing, field(syncTime), sent.map { .size(Int64(figure: $0)) } ?? .nothing,
      probe.size.map { .size($0) } ?? .nothing,
    ]
  }
}

extension Diagnosis {
  /// The worst finding, and why figures are missing.
  var remarks: [String] {
    let blind = observation.probes.filter { $0.metricsFailure != nil }.map(\.name).joined(separator: ", ")
    let worst = findings.filter { $0.severity == severity && severity > .note }.prefix(1).map(\.text)
    return (observation.voters.flatMap { $0.areTooFew ? ["there is no quorum: \($0.shortage)"] : nil } ?? worst)
      + (blind.isEmpty ? [] : ["no metrics from \(blind); if they have another port, give --metrics-urls"])
  }
}
