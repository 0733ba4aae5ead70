import Essentials
import EtcdAPI

/// Observations that take seconds, or are too costly for a quick look. Members are known by their IDs.
struct SamplingWindow: Sendable {
  struct Leadership: Sendable, Equatable {
    var member: UInt64
    var term: UInt64
  }

  struct Leases: Sendable {
    var count: Int
    var sampled = 0
    /// Of those that were sampled.
    var withoutKeys = 0
  }

  /// The key with the most changes in the newest revisions.
  struct Churn: Sendable {
    var key: Data
    var changes: Int
    var allChanges: Int
  }

  struct Hashes: Sendable {
    var revision: Int64
    var byMember: [UInt64: UInt32]
  }

  var seconds: Double
  /// True if it was asked to end before the typical time of a call can be known.
  var isBrief = false
  /// The probes at its beginning.
  var start: [Probe] = []
  /// The members that were down at its beginning.
  var refusedAtFirst: Set<UInt64> = []
  /// By endpoint.
  var waits: [String: Waits] = [:]
  /// How late the calls began. This client's own machine delays their answers as much.
  var lateness = Waits.Times()
  /// The endpoints that have answered since the last look.
  var answering: Set<String> = []
  var longestAnswer = Duration.zero
  /// The leaders, in order.
  var leaders: [Leadership] = []
  var hashes: Hashes?
  var leases: Leases?
  var churn: Churn?
  var omissions: [Omission] = []

  /// True if the times of calls tell nothing about single members or links.
  var isClientBusy: Bool { lateness.typical ?? 0 > Limits.wait / 4 }

  func start(of probe: Probe) -> Probe? { start.first { $0.id == probe.id } }

  /// True if the member has started since the study began.
  func hasRestarted(_ probe: Probe) -> Bool {
    start(of: probe).flatMap(probe.isRestarted(since:)) ?? probe.id.map(refusedAtFirst.contains) ?? false
  }

  /// Even the briefest study has the times of its last look.
  mutating func noteTimes(of probes: [Probe]) {
    for probe in probes {
      guard let read = probe.lastRead?.took, let write = try? probe.write?.get() else { continue }
      waits[probe.endpoint, default: Waits()].read.add([read])
      waits[probe.endpoint, default: Waits()].write.add([write])
    }
  }

  mutating func note(_ statuses: [StatusResponse]) {
    for status in statuses.sorted(by: { $0.raftTerm < $1.raftTerm })
    where status.leader != 0 && status.raftTerm > leaders.last?.term ?? 0 {
      leaders.append(Leadership(member: status.leader, term: status.raftTerm))
    }
  }

  /// The growth of a member's metrics; nil without them, or after a restart.
  func growth(of probe: Probe) -> MetricsPage? {
    start(of: probe)?.metrics.flatMap { probe.metrics?.growth(since: $0) }
  }
}
