import Essentials
import EtcdAPI
import EtcdClient
import Keyspace

/// All that was seen of a cluster. It holds no judgement; see ``Diagnosis``.
package struct Observation: Sendable {
  /// The given endpoints, and then the other members.
  package var probes: [Probe]
  /// Empty if no endpoint returned the member list.
  package var members: [Member] = []
  package var clusterID: UInt64 = 0
  /// Nil if they are unknown.
  package var alarms: [AlarmMember]?
  /// Only for an embedded cluster, whose members still name their leader for a moment after they have lost it.
  var labQuorum: LabQuorum?
  /// Pages of members that have not answered otherwise, as a balancer returns them.
  var otherMetrics: [MetricsPage] = []
  /// True if a member that was given by another address also answers at its own.
  var hasReachedOwnAddress = false
  /// At a prompt, silence may be the end of a port forward. Scripts and monitors take it for a fault.
  var isAtPrompt = false
  var ports: [MemberPort] = []
  var certificates: [Certificate] = []
  /// Only after a look that took time.
  var study: SamplingWindow?
  /// Read only if space is short.
  package var contents: Contents?
  var time = Date()

  package enum Condition: String, Sendable {
    /// It answers, and so do a read and a write through it, if they were tried.
    case serving
    case leaderless
    /// It has a leader, but a read or a write through it gets no answer.
    case stalled
    /// It answers, but not to this user.
    case refusing
    case down
    /// It doesn't answer here, but its peers are connected to it.
    case unreachable
    /// It doesn't answer here, and nothing tells whether it runs.
    case unknown
    case unstarted
    /// A member of another cluster has answered.
    case foreign

    package var isAnswering: Bool { [.serving, .leaderless, .stalled, .refusing].contains(self) }
  }

  package func condition(of probe: Probe) -> Condition {
    if isOwnAnswer(probe) {
      if probe.lacksLeader { return .leaderless }
      if case .failure(let error)? = probe.read { return error.isSilence ? .stalled : .refusing }
      return probe.isWriteUnanswered || probe.failure?.isSilence == true ? .stalled : .serving
    }
    if isForeign(probe) {
      // From here, `localhost` or a private address may lead to any other cluster.
      if probe.isGiven { return .foreign }
      return isConnected(probe.member) == true ? .unreachable : areAddressesUsable ? .foreign : .unknown
    }
    if probe.member?.name == "" { return .unstarted }
    if probe.failure?.isRefusedAccess == true {
      guard probe.isLearner, probe.metrics != nil else { return .refusing }
      return probe.lacksLeader ? .leaderless : .serving
    }
    // A login needs a leader, and the metrics don't.
    if probe.header == nil, probe.metrics != nil { return probe.lacksLeader ? .leaderless : .stalled }
    if probe.isGiven || probe.failure?.isFrozenServer == true { return .down }
    let isConnected = isConnected(probe.member)
    if isConnected == true { return .unreachable }
    // A member without a leader may itself be the one that is cut off.
    let isMissed = isConnected == false && reached.contains { !$0.lacksLeader }
    if isMissed { return .down }
    let isAddressSilent = probe.header == nil && !probe.isInaccessible
    return areAddressesUsable && isAddressSilent ? .down : .unknown
  }

  /// True if the addresses that members advertise can work from here.
  var areAddressesUsable: Bool { hasReachedOwnAddress || probes.contains { isOwnAnswer($0) && $0.isAdvertised } }

  /// etcd's gRPC proxy lists itself, without an ID, in place of the members.
  package var isBehindProxy: Bool { members.contains { $0.id == 0 } }

  /// One probe for each member of this cluster that has answered.
  package var reached: [Probe] {
    var seen: Set<UInt64> = []
    return probes.filter { isOwnAnswer($0) && seen.insert($0.header!.memberID).inserted }
  }

  package var leader: Probe? {
    reached.filter { $0.isLeader == true && !$0.lacksLeader }.max { $0.term ?? 0 < $1.term ?? 0 }
  }

  /// Nil if it is unknown. A leader that hangs or is cut off doesn't learn of its successor.
  package func isLeading(_ probe: Probe) -> Bool? {
    probe.isLeader.map { $0 && (leader.map { $0.id == probe.id } ?? true || probe.lastRead != nil) }
  }

  /// One probe for each member whose metrics were read, even if it has answered nothing else.
  var measured: [Probe] {
    var seen: Set<UInt64?> = []
    return (reached + probes(.stalled, .leaderless)).filter { $0.metrics != nil && seen.insert($0.id).inserted }
  }

  /// The metrics of a member, wherever they came from.
  func metrics(of id: UInt64) -> MetricsPage? {
    (measured.compactMap(\.metrics) + otherMetrics).first { $0.memberID == id }
  }

  func probes(_ conditions: Condition...) -> [Probe] { probes.filter { conditions.contains(condition(of: $0)) } }

  /// The voters through which the cluster works.
  package var serving: [Probe] { reached.filter { !$0.isLearner && condition(of: $0) == .serving } }

  /// The best that any address of a member has shown.
  package func condition(of member: Member) -> Condition {
    let conditions = probes.filter { $0.member?.id == member.id }.map(condition(of:))
    return conditions.first { $0 == .serving } ?? conditions.first(where: \.isAnswering) ?? conditions.first ?? .unknown
  }

  package func name(of id: UInt64) -> String { members.first { $0.id == id }?.title ?? memberText(id) }

  /// The number of log entries that a member has still to apply.
  package func lag(of probe: Probe) -> UInt64? {
    guard isOwnAnswer(probe), let applied = probe.status?.raftAppliedIndex else { return nil }
    return max(applied, reached.compactMap(\.status?.raftIndex).max() ?? 0) - applied
  }

  package func isRaised(_ alarm: AlarmType) -> Bool { alarms?.contains { $0.alarm == alarm } ?? false }

  /// The members that the alarm CORRUPT names. Some releases name none.
  package var suspects: [Member] {
    members.filter { member in alarms?.contains { $0.alarm == .corrupt && $0.memberID == member.id } ?? false }
  }

  private func isForeign(_ probe: Probe) -> Bool {
    probe.header.map { $0.clusterID != clusterID && $0.clusterID != 0 } ?? false
  }

  /// Members that all advertise `localhost`, or one balancer, answer for each other.
  func isOwnAnswer(_ probe: Probe) -> Bool {
    guard let header = probe.header, !isForeign(probe) else { return false }
    return probe.member.map { $0.id == header.memberID || $0.id == 0 } ?? true
  }

  /// True if the leader, or else any member, has a connection to this one; nil without metrics.
  func isConnected(_ member: Member?) -> Bool? {
    let pages = reached.compactMap(\.metrics) + otherMetrics
    guard let member, !pages.isEmpty else { return nil }
    let leaders = pages.filter { $0[.isLeader] == 1 }
    return (leaders.isEmpty ? pages : leaders).contains { page in
      page.memberID == member.id && page[.hasLeader] == 1
        || page.sum(.activePeers, of: member.id) > 0
    }
  }
}
