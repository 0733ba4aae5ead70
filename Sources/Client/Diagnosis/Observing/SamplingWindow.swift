import Essentials
import EtcdAPI

/// The measurements that take several seconds, or are too expensive for a quick check. Members are identified by ID.
struct SamplingWindow: Sendable {
  struct Leadership: Sendable, Equatable {
    var member: UInt64
    var term: UInt64
  }

  struct Leases: Sendable {
    var count: Int
    var sampled = 0
    /// How many of the sampled leases have no keys.
    var withoutKeys = 0
    /// The lowest TTL among the sampled leases, in seconds. It is -1 for a revoked lease, and lower for an overdue one.
    var lowestTTL: Int64?
    var blockedLock: BlockedLock?
  }

  /// A lock that had the same holder for the whole window.
  struct BlockedLock: Sendable {
    var name: Data
    /// The clients that waited for the whole window.
    var waiters: Int
  }

  /// The key with the most changes in the newest revisions.
  struct Churn: Sendable {
    var key: Data
    var changes: Int
    var allChanges: Int
  }

  struct KeyCount: Sendable {
    var revision: Int64
    var keys: Int64
  }

  struct Hashes: Sendable {
    var revision: Int64
    var byMember: [UInt64: UInt32]
  }

  /// How often a request waits for this client to be scheduled: to send, to receive, and to read the clock.
  static let wakeupsPerRequest = 3.0

  var seconds: Double
  /// True if the requested duration is too short to measure typical latencies.
  var isBrief = false
  var initialProbes: [Probe] = []
  /// The members that were down when the window began.
  var initiallyDown: Set<UInt64> = []
  /// The request latencies of each endpoint.
  var latencies: [String: RequestLatencies] = [:]
  /// How late the requests were sent. This machine is assumed to be equally late in handling the responses.
  var schedulingDelay = RequestLatencies.Samples()
  /// The endpoints that have responded since the last observation.
  var responsiveEndpoints: Set<String> = []
  var slowestResponse = Duration.zero
  /// The leaders that were seen during the window, in order of term.
  var leaders: [Leadership] = []
  /// The advertised URLs that neither the probes nor ``Observation/ports`` cover.
  var otherPorts: [MemberPort] = []
  /// The recent warnings in each member's log. They may be from before the window.
  var loggedWarnings: [UInt64: [LoggedWarning]] = [:]
  var hashes: Hashes?
  var leases: Leases?
  var churn: Churn?
  /// The number of keys at some recent revisions, newest first.
  var keyCounts: [KeyCount] = []
  var omissions: [Omission] = []

  /// True if this machine is so overloaded that latencies say nothing about individual members or links.
  var isClientBusy: Bool {
    guard let delay = schedulingDelay.typical else { return false }
    return delay > Limits.negligibleDelay
  }

  /// True if even the requests that are served from memory stalled at every member, which points to this client's link.
  var hasLinkStalled: Bool {
    let longestWaits = latencies.values.compactMap(\.network.maximum)
    return longestWaits.count > 1 && longestWaits.allSatisfy { $0 > Limits.longestWait }
  }

  var hasLeaderChange: Bool { leaders.count > 1 }

  func initialProbe(for probe: Probe) -> Probe? { initialProbes.first { $0.id == probe.id } }

  /// True if the member has started since the window began.
  func hasRestarted(_ probe: Probe) -> Bool {
    if let initial = initialProbe(for: probe), let isRestarted = probe.isRestarted(since: initial) {
      return isRestarted
    }
    guard let id = probe.id else { return false }
    return initiallyDown.contains(id)
  }

  /// Records the latencies of an observation's own requests, so that even the shortest window has a sample.
  mutating func recordLatencies(of probes: [Probe]) {
    for probe in probes {
      guard let read = probe.successfulRead?.latency, let write = probe.write?.value else { continue }
      latencies[probe.endpoint, default: RequestLatencies()].read.add([read])
      latencies[probe.endpoint, default: RequestLatencies()].write.add([write])
    }
  }

  mutating func recordLeaders(from statuses: [StatusResponse]) {
    for status in statuses.sorted(by: { $0.raftTerm < $1.raftTerm }) where status.leader != 0 {
      let lastTerm = leaders.last?.term ?? 0
      if status.raftTerm > lastTerm { leaders.append(Leadership(member: status.leader, term: status.raftTerm)) }
    }
  }

  /// The growth of a member's metrics during the window; nil if it has no metrics, or has restarted.
  func growth(of probe: Probe) -> MetricsPage? {
    guard let initial = initialProbe(for: probe)?.metrics else { return nil }
    return probe.metrics?.growth(since: initial)
  }
}
