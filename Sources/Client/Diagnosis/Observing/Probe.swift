import EtcdAPI

/// The responses from one endpoint, or the reason why there were none.
package struct Probe: Sendable {
  /// A linearizable read, which succeeds only if the member has a leader with quorum.
  struct Read: Sendable {
    var latency: Duration
    /// The store's revision; nil if etcd rejected the request without returning it.
    var revision: Int64?
    var term: UInt64?
    /// True if the member contacted the leader, and then denied this user access to the key.
    var wasDenied = false
  }

  package var endpoint: String
  /// True if the user specified the endpoint; false if it comes from the member list.
  package var isGiven = true
  /// The member that responded, or that was expected to.
  package var member: Member?
  /// Identifies the server that actually responded.
  var header: ResponseHeader?
  package var status: StatusResponse?
  /// Why there is no status.
  package var failure: EtcdError?
  /// The member list that this endpoint returned, if it was asked for one.
  var members: [Member] = []
  /// The result of a linearizable read; nil if none was tried.
  var read: Result<Read, EtcdError>?
  /// The latency of a request that goes through the Raft log; nil if none was tried.
  var write: Result<Duration, EtcdError>?
  /// The latencies of the fastest and the slowest request, not counting the estimated time for connecting.
  var latencyRange: ClosedRange<Duration>?
  /// The latency of a second write, if both that write and the probe itself were slow.
  var confirmedSlowWrite: Duration?
  /// False if the member has no address that may be contacted.
  var wasContacted = true
  /// The newest revision that any member had returned before the read began.
  var revisionSeenBefore: Int64 = 0
  /// The metrics that this endpoint returned, which may be a different member's; nil if they weren't requested.
  var firstMetricsAttempt: Result<MetricsPage, EtcdError>?
  package var metrics: MetricsPage?
  package var metricsFailure: EtcdError?
  package var time = ContinuousClock.now

  package var name: String { member?.title ?? endpoint }
  /// `node-a at http://10.0.0.1:2379`
  var nameAndEndpoint: String { name == endpoint ? name : "\(name) at \(endpoint)" }
  var id: UInt64? { header?.memberID ?? metrics?.memberID }
  var peerURLs: [String] { member?.peerUrls ?? [] }
  var successfulRead: Read? { read?.value }
  /// The leader that has confirmed this member's read with a quorum.
  var confirmedLeaderID: UInt64? { successfulRead?.term == status?.raftTerm ? status?.leader : nil }
  /// True if the write was neither completed nor rejected.
  var isWriteUnanswered: Bool { write?.error?.isUnavailableOrTimeout == true }
  /// True if the probe failed only because the server took too long.
  var seemsFrozen: Bool { failure?.isFrozenServer == true }

  /// True if a server listens at this address, but this client can't or won't talk to it.
  var isInaccessible: Bool {
    [.certificate, .protocolMismatch, .unverified, .tunnel].contains(failure?.connectionProblem)
  }

  /// True if the metrics request failed before any page began to arrive, which suggests a separate metrics port.
  package var mayServeMetricsElsewhere: Bool {
    guard let metricsFailure else { return false }
    return ![.slowPage, .brokenPage].contains(metricsFailure.connectionProblem)
  }

  // These properties fall back on the metrics, because recent releases show their status only to root.

  package var isLearner: Bool { status?.isLearner ?? member?.isLearner ?? false }
  package var isLeader: Bool? {
    if let status { return status.leader == status.header.memberID }
    return metrics?[.isLeader].map { $0 == 1 }
  }
  package var term: UInt64? { status?.raftTerm ?? header?.raftTerm }
  package var revision: Int64? { successfulRead?.revision ?? status?.header.revision }
  package var version: String? { status?.version ?? metrics?.version }
  package var size: Int64? { status?.dbSize ?? number(.size) }
  package var sizeInUse: Int64? { status?.dbSizeInUse ?? number(.sizeInUse) }
  /// The database quota in bytes. Before etcd 3.6, only the metrics report it.
  package var quota: Int64? { [status?.dbSizeQuota, number(.quota)].compactMap(\.self).first { $0 > 0 } }
  /// The fraction of the quota that the database uses.
  package var quotaUsage: Double? {
    guard let size, let quota else { return nil }
    return Double(size) / Double(quota)
  }

  var lacksLeader: Bool {
    if successfulRead != nil { return false }
    if let status { return status.errors.contains(EtcdError.noLeader.message) }
    return metrics?[.hasLeader] == 0
  }

  package func number(_ metric: Metric) -> Int64? { metrics?[metric].map(Int64.init(saturating:)) }

  /// True if the member runs etch. Its ``version`` is then the etcd release that etch is compatible with.
  package var isEtch: Bool { metrics?.isEtch == true }

  /// True if the member itself advertises this address.
  var isAdvertised: Bool { member?.hasAddress(endpoint) == true }

  /// When the member's process started, in seconds since 1970.
  package var startTime: Double? { metrics?[.startTime] }

  /// Whether the member has restarted since an earlier probe; nil if the probes don't show that.
  package func isRestarted(since earlier: Probe) -> Bool? {
    if let version, let earlierVersion = earlier.version, version != earlierVersion { return true }
    guard let startTime, let earlierStartTime = earlier.startTime else { return nil }
    // A process that calls exec keeps its start time, but resets its counters.
    if let reads = metrics?[.ranges], let earlierReads = earlier.metrics?[.ranges], reads < earlierReads { return true }
    // Ignore a shift of exactly one second: adjusting the clock can move the reported start time by that much.
    let shift = abs(startTime - earlierStartTime)
    let roundingError = 0.005
    let isClockAdjustment = abs(shift - 1) <= roundingError
    return shift > roundingError && !isClockAdjustment
  }

  /// True if the two responses can't have come from one cluster, whatever its ID.
  func contradicts(_ other: Probe) -> Bool {
    // In one cluster, a member can't have two start times, and a term can't have two leaders.
    if id == other.id, let startTime, let otherStartTime = other.startTime, startTime != otherStartTime { return true }
    if let status, let otherStatus = other.status, status.raftTerm == otherStatus.raftTerm {
      let bothHaveLeaders = status.leader != 0 && otherStatus.leader != 0
      if bothHaveLeaders, status.leader != otherStatus.leader { return true }
    }
    return memberListExcludes(other) || other.memberListExcludes(self)
  }

  /// True if this endpoint's member list lacks the other server, or has a different one under its ID.
  private func memberListExcludes(_ other: Probe) -> Bool {
    if members.isEmpty { return false }
    // Single-member clusters with the default peer URL share a member ID, so compare their names and URLs too.
    if id == other.id, members.count == 1, other.members.count == 1 { return members != other.members }
    return !members.contains { $0.id == other.id }
  }
}
