import Essentials
import EtcdAPI
import EtcdServer
import EtcdState
import GRPCWire
import GoText
import Metrics
import NIOCore

/// Reports the node's health in etcd's two forms.
///
///     /health    a single result: {"health":"false","reason":"ALARM NOSPACE"}   (?serializable=true, ?exclude=NOSPACE)
///     /livez     liveness, as a list of checks                                  (?verbose, ?exclude=non_learner)
///     /readyz    readiness, in the same form
///
/// Each check of a list also has its own path, such as /readyz/data_corruption.
struct HealthChecks: Sendable {
  private enum Check: String, CaseIterable, Sendable {
    case dataCorruption = "data_corruption"
    case linearizableRead = "linearizable_read"
    case nonLearner = "non_learner"
    case serializableRead = "serializable_read"
  }

  private static let live: [Check] = [.serializableRead]
  private static let ready = Check.allCases

  private static let seedingMessage = "the seed script is still running"

  private let node: EtcdNode
  private let isSeeding: @Sendable () -> Bool  // Whether the shell's seed script is still loading the initial data.
  private let successes: Counter
  private let failures: Counter
  private let results: MetricFamily<Gauge>
  private let counts: MetricFamily<Counter>

  init(_ node: EtcdNode, isSeeding: @escaping @Sendable () -> Bool) {
    self.isSeeding = isSeeding
    self.node = node
    let metrics = node.metrics.registry
    successes = metrics.counter("etcd_server_health_success", "Requests to /health that found the member healthy.")
    failures = metrics.counter("etcd_server_health_failures", "Requests to /health that found the member unhealthy.")
    results = metrics.gauges(
      "etcd_server_healthcheck", "The latest result of each /livez and /readyz check; 1 means success.",
      labels: ["type", "name"])
    counts = metrics.counters(
      "etcd_server_healthchecks_total", "The number of /livez and /readyz checks, by result.",
      labels: ["type", "name", "status"])
  }

  /// Returns the handler for a URL, or nil if its path isn't that of a health check.
  func handler(for url: RequestURL) -> ((Answer) -> Void)? {
    if url.path == "/health" { return { health(url, $0) } }
    let parts = url.path.dropFirst().split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let type = parts.first.map(String.init) ?? ""
    let all: [Check]
    switch type {
    case "livez": all = Self.live
    case "readyz": all = Self.ready
    default: return nil
    }
    if parts.count == 1 {
      let excluded = url.values("exclude")
      let checks = all.filter { !excluded.contains($0.rawValue) }
      return { answer in respond(running: checks, of: type, url, answer) }
    }
    guard let check = all.first(where: { $0.rawValue == parts[1] }) else { return nil }
    return { answer in respond(running: [check], of: type, url, answer) }
  }

  // MARK: /health

  private func health(_ url: RequestURL, _ answer: Answer) {
    let excluded = url.values("exclude")
    if let alarm = node.alarms.map(\.alarm.name).first(where: { !excluded.contains($0) }) {
      return finish(failure: "ALARM \(alarm)", answer)
    }
    if !excluded.contains(AlarmType.nospace.name), let refusal = node.memoryRefusal {
      return finish(failure: refusal.message, answer)
    }
    let isSerializable = url.values("serializable").first == "true"
    // A storage failure fails a serializable check only if a restart is needed, because liveness probes use that check.
    // After the loss of the data directory, a restart would lose the keys that are now only in memory.
    if let failure = node.storageFailure(), failure.needsRestart || !isSerializable {
      return finish(failure: failure.text, answer)
    }
    if isSeeding() { return finish(failure: Self.seedingMessage, answer) }
    if !isSerializable, node.raftStatus.leader == 0 { return finish(failure: "RAFT NO LEADER", answer) }
    read(serializable: isSerializable, answer) { error, answer in
      finish(failure: error.map { "RANGE ERROR:\($0)" }, answer)
    }
  }

  private func finish(failure: String?, _ answer: Answer) {
    let text = #"{"health":"\#(failure == nil)","reason":\#(GoValue.json(failure ?? ""))}"#
    if failure == nil {
      successes.add()
      answer(200, [("content-type", "text/plain; charset=utf-8")], ByteBuffer(string: text))
    } else {
      failures.add()
      answer.refuse(503, text)
    }
  }

  // MARK: /livez and /readyz

  private func respond(running checks: [Check], of type: String, _ url: RequestURL, _ answer: Answer) {
    let isVerbose = !url.values("verbose").isEmpty
    runInOrder(checks[...], of: type, report: "", isHealthy: true, answer) { report, isHealthy, answer in
      if !isHealthy { return answer.refuse(503, report) }
      let headers = [("content-type", "text/plain; charset=utf-8"), ("x-content-type-options", "nosniff")]
      answer(200, headers, ByteBuffer(string: (isVerbose ? report : "") + "ok\n"))
    }
  }

  /// Runs the first check, adds its outcome to `report` and `isHealthy`, and recurses on the remaining checks.
  private func runInOrder(
    _ checks: ArraySlice<Check>, of type: String, report: String, isHealthy: Bool, _ answer: Answer,
    then: @escaping (_ report: String, _ isHealthy: Bool, Answer) -> Void
  ) {
    guard let check = checks.first else { return then(report, isHealthy, answer) }
    run(check, answer) { failure, answer in
      results[type, check.rawValue].set(failure == nil ? 1 : 0)
      counts[type, check.rawValue, failure == nil ? "success" : "error"].add()
      let line = if let failure { "[-]\(check.rawValue) failed: \(failure)\n" } else { "[+]\(check.rawValue) ok\n" }
      runInOrder(
        checks.dropFirst(), of: type, report: report + line, isHealthy: isHealthy && failure == nil, answer, then: then)
    }
  }

  private func run(_ check: Check, _ answer: Answer, then: @escaping (_ failure: String?, Answer) -> Void) {
    switch check {
    case .dataCorruption:
      then(node.alarms.contains { $0.alarm == .corrupt } ? "alarm activated: CORRUPT" : nil, answer)
    case .linearizableRead:
      if isSeeding() { return then(Self.seedingMessage, answer) }
      // Check the storage explicitly, because a single member can answer the read even after its storage has failed.
      if let failure = node.storageFailure() { return then(failure.text, answer) }
      read(serializable: false, answer, then: then)
    case .serializableRead: read(serializable: true, answer, then: then)
    case .nonLearner: then(node.raftStatus.isLearner ? "not supported for learner" : nil, answer)
    }
  }

  /// Reads a key that doesn't exist, as root.
  private func read(serializable: Bool, _ answer: Answer, then: @escaping (_ failure: String?, Answer) -> Void) {
    var request = RangeRequest()
    request.key = Data([0])
    request.limit = 1
    request.keysOnly = true
    request.serializable = serializable
    let eventLoop = answer.exchange.eventLoop
    let bound = NIOLoopBound((answer, then), eventLoop: eventLoop)
    node.range(request, by: .root) { result in
      eventLoop.execute {
        let (answer, then) = bound.value
        if case .failure(let error) = result {
          then(error.message, answer)
        } else {
          then(nil, answer)
        }
      }
    }
  }
}

extension AlarmType {
  /// The name in the .proto file.
  fileprivate var name: String { MessageSchema.etcd.enumerations["etcdserverpb.AlarmType"]![rawValue] ?? "UNKNOWN" }
}
