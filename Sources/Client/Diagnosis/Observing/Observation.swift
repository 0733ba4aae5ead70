import EtcdClient
import Essentials
import EtcdAPI
import Keyspace

/// The facts that an ``Examiner`` collected about a cluster. ``Diagnosis`` evaluates them.
package struct Observation: Sendable {
  /// The probes of the endpoints that the user specified, and then those of the other members.
  package var probes: [Probe]
  /// Empty if no endpoint returned the member list.
  package var members: [Member] = []
  package var clusterID: UInt64 = 0
  /// The active alarms; nil if they are unknown.
  package var alarms: [AlarmMember]?
  /// The true quorum of an embedded cluster, whose members still report a leader for a moment after losing quorum.
  var labQuorum: LabQuorum?
  /// True if the nodes run in this process.
  var isEmbedded = false
  /// The storage failures of embedded nodes. Always empty for a remote cluster.
  var storageFailures: [StorageFailure] = []
  /// Metrics that a load balancer returned from members that were not reached otherwise.
  var otherMetrics: [MetricsPage] = []
  var traffic = PeerTraffic()
  /// The watches that this client has opened, which the members' metrics include; nil for embedded nodes.
  var identityWatches: IdentityWatchLog?
  /// True if a member that was given by a different address also responds at its advertised URL.
  var hasReachedAdvertisedURL = false
  /// True in an interactive session, where a lost connection may only mean that a port forward has ended.
  var isAtPrompt = false
  /// True if the endpoint is just one machine's member, so that its failure says nothing about the others.
  var knowsOnlyOneMember = false
  /// The names that the user gave to new members, by ID.
  var addedNames: [UInt64: String] = [:]
  var ports: [MemberPort] = []
  /// The URLs whose ports did not respond during discovery, so that the port check need not wait for them again.
  var silentURLs: [String] = []
  /// Every server that could be asked, if they don't all belong to this cluster. Otherwise empty.
  var servers: [ServerSummary] = []
  /// The members in ``LocalHost/otherMembers``. They are read only if ``servers`` is not empty.
  var configuredMembers: [InitialMember] = []
  var certificates: [Certificate] = []
  /// The members' processes, by member ID. Empty unless the processes were inspected.
  var processes: [UInt64: MemberProcess] = [:]
  var host: LocalHost?
  /// The checks of the host, which run only if its member doesn't serve, has just started, or may have split off.
  var hostInspection: HostInspection?
  /// The results of sampling the cluster over time; nil for a quick check.
  var window: SamplingWindow?
  /// The size of the keys by directory. It is measured only if the database has a space problem.
  package var contents: Contents?
  var time = Date()

  var isLab: Bool { labQuorum != nil }  // A lab is a cluster that is embedded in this process.

  /// True if at least one advertised client URL works from this machine.
  var canReachAdvertisedURLs: Bool {
    hasReachedAdvertisedURL || probes.contains { isFromExpectedMember($0) && $0.isAdvertised }
  }

  /// True for a single member that other machines can reach, so that it may have been meant to join them.
  package var isLoneMemberOnNetwork: Bool {
    guard let member = members.only, !isEmbedded, !isBehindProxy else { return false }
    return (member.clientUrls + member.peerUrls).contains { !ClusterIdentity.isLocal($0) }
  }

  package var isBehindProxy: Bool { members.contains(where: \.isProxy) }

  /// One probe for each member of this cluster that responded.
  package var reached: [Probe] { probes.filter(isFromExpectedMember).onePerMember }

  /// The voters that are serving clients.
  package var serving: [Probe] { reached.filter { !$0.isLearner && condition(of: $0) == .serving } }

  package var leader: Probe? { reached.filter { $0.isLeader == true && !$0.lacksLeader }.max(of: { $0.term ?? 0 }) }

  /// The members that claim to be the leader and completed a linearizable read. There should be at most one.
  var servingLeaders: [Probe] { reached.filter { $0.isLeader == true && $0.successfulRead != nil } }

  /// One probe for each cluster that serves reads under this cluster's ID. There should be at most one.
  var separateClusters: [Probe] {
    if servingLeaders.count > 1 { return servingLeaders }
    if isBehindProxy { return [] }
    var clusters: [Probe] = []
    for probe in probes where isFromExpectedMember(probe) && probe.successfulRead != nil {
      if clusters.allSatisfy(probe.contradicts) { clusters.append(probe) }
    }
    return clusters
  }

  /// Whether the member really is the leader; nil if that is unknown.
  package func isLeading(_ probe: Probe) -> Bool? {
    guard probe.isLeader == true, let leader else { return probe.isLeader }
    // Require the newest term or a successful read, because a hung or partitioned leader doesn't know it was replaced.
    return leader.id == probe.id || probe.successfulRead != nil
  }

  /// One probe for each member whose metrics were read, even if it responded to nothing else.
  var probesWithMetrics: [Probe] { (reached + probes(.stalled, .leaderless)).filter { $0.metrics != nil }.onePerMember }

  /// The metrics of a member, wherever they came from.
  func metrics(of id: UInt64) -> MetricsPage? {
    (probesWithMetrics.compactMap(\.metrics) + otherMetrics).first { $0.memberID == id }
  }

  package func name(of id: UInt64) -> String { members.first { $0.id == id }?.title ?? memberText(id) }

  /// The name that a member has published, or else the name with which it was added.
  package func knownName(of member: Member) -> String? { member.name.isEmpty ? addedNames[member.id] : member.name }

  /// The highest Raft index that any member reported.
  package var newestIndex: UInt64 { reached.compactMap(\.status?.raftIndex).max() ?? 0 }

  /// The number of log entries that a member has yet to apply.
  package func lag(of probe: Probe) -> UInt64? {
    guard isFromExpectedMember(probe), let applied = probe.status?.raftAppliedIndex else { return nil }
    return max(applied, newestIndex) - applied
  }

  /// The seconds since the member's process started.
  func uptime(of probe: Probe) -> Double? { probe.startTime.map { max(0, time.timeIntervalSince1970 - $0) } }

  package func isRaised(_ alarm: AlarmType) -> Bool {
    guard let alarms else { return false }
    return alarms.contains { $0.alarm == alarm }
  }

  /// The members that the CORRUPT alarm names. Some releases raise the alarm without naming a member.
  package var corruptMembers: [Member] {
    guard let alarms else { return [] }
    return members.filter { member in alarms.contains { $0.alarm == .corrupt && $0.memberID == member.id } }
  }

  func isForeign(_ probe: Probe) -> Bool {
    guard let header = probe.header else { return false }
    return header.clusterID != clusterID && header.clusterID != 0  // An ID of 0 identifies no cluster.
  }

  /// True if the member that was addressed responded. A different one may respond if several members advertise
  /// `localhost`, or the same load balancer.
  func isFromExpectedMember(_ probe: Probe) -> Bool {
    guard let header = probe.header, !isForeign(probe) else { return false }
    guard let member = probe.member else { return true }
    return member.id == header.memberID || member.isProxy
  }
}

extension [Probe] {
  fileprivate var onePerMember: [Probe] {
    var unique: [Probe] = []
    for probe in self where !unique.contains(where: { $0.id == probe.id }) { unique.append(probe) }
    return unique
  }
}
