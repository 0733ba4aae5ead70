import Keyspace

/// The evaluation of an observation: a verdict, the findings that led to it, and the checks that could not be run.
package struct Diagnosis: Sendable {
  package enum Verdict: String, Sendable {
    case healthy, unknown, degraded, unhealthy

    package var sentence: String { self == .unknown ? "the cluster's health is unknown" : "cluster is \(rawValue)" }
  }

  /// Rules that need only the current state of the cluster. Their thresholds are in ``Limits``.
  private static let stateRules: [@Sendable (Observation) -> [Finding]] = [
    Rules.access, Rules.proxy, Rules.foreignClusters, Rules.rivalClusters, Rules.splitBrain, Rules.members,
    Rules.snapshots, Rules.closedLinks, Rules.missedHeartbeats, Rules.lag, Rules.corruption, Rules.differingData,
    Rules.fullDatabase, Rules.quotaUsage, Rules.fragmentation, Rules.descriptors, Rules.certificateValidity,
    Rules.failedHandshakes, Rules.unfitPeerCertificates, Rules.incompleteChains, Rules.differingCAs, Rules.peerPorts,
    Rules.storageFailures, Rules.peerSchemes, Rules.peerURLsAtClientPorts, Rules.lastMember, Rules.backups,
    Rules.deletedData, Rules.movedData, Rules.diskSpace, Rules.riskyFlags, Rules.differingFlags, Rules.streamLimits,
    Rules.writeBacklog, Rules.defragmentations,
    Rules.splitOffMember, Rules.emptyKubernetesCluster, Rules.removedLocalMember, Rules.unfinishedRestore,
    Rules.missingConfiguredMembers, Rules.configuredMembersElsewhere, Rules.configuration, Rules.repeatedStops,
  ]
  /// Rules that run only after the cluster has been sampled for a while, as `health` does.
  private static let samplingRules: [@Sendable (Observation, SamplingWindow) -> [Finding]] = [
    Rules.hungDisks, Rules.slowDisks, Rules.pauses, Rules.restarts, Rules.oneWayLinks, Rules.elections,
    Rules.slowRequests, Rules.largeReads, Rules.logins, Rules.watchers, Rules.slowWatchers, Rules.leases, Rules.hotKey,
    Rules.history, Rules.differingQuotas, Rules.membership, Rules.faultyReleases, Rules.mixedReleases,
    Rules.recentStarts, Rules.failedRequests, Rules.clientURLs, Rules.peerURLs, Rules.disconnections,
    Rules.stuckLearners, Rules.differingState, Rules.heavyLoad, Rules.memory, Rules.differingClocks,
    Rules.overdueLeases, Rules.blockedLocks, Rules.rewoundRevision, Rules.massDeletion, Rules.connections,
    Rules.transactionConflicts, Rules.rejectedConnections, Rules.slowMetrics,
  ]
  /// Rules about what clients experience. Each receives the findings so far, which may explain the symptom.
  private static let symptomRules: [@Sendable (Observation, [Finding]) -> [Finding]] = [
    Rules.quorum, Rules.slowLinks, Rules.stalls, Rules.slowResponses, Rules.longWaits, Rules.loggedWarnings,
  ]
  /// The effects of each cause. If a member has the cause, its effects on that member are not reported.
  private static let effects: [Finding.Code: Set<Finding.Code>] = {
    let unavailable: Set<Finding.Code> = [
      .memberDown, .memberUnknown, .memberStalled, .memberBehind, .memberPauses, .oneWayLink, .slowLink,
      .failingRequests, .advertisedURL, .disconnections,
    ]
    return [
      .certificateExpired: [.noAnswer, .advertisedURL],
      .certificateUnfit: [.noAnswer, .memberDown, .memberCutOff, .linkDown, .advertisedURL, .disconnections],
      .peerPortClosed: [.linkDown, .advertisedURL, .disconnections],
      .linkDown: [.disconnections],
      .otherAuthority: unavailable.union([.memberCutOff, .linkDown]),
      .storageFailed: unavailable.union([.noAnswer, .memberError, .memberCutOff, .hungDisk]),
      .hungDisk: unavailable.union([.noAnswer]),
      .backupRunning: [.memberStalled],
      .defragmenting: unavailable.union([.noAnswer, .hungDisk]),
      .receivingSnapshot: unavailable.union([.memberUnstarted, .memberCutOff, .hungDisk]),
      .snapshotsFail: unavailable.union([.memberUnstarted, .memberCutOff]),
      .slowDisk: unavailable,
      .memberPauses: [.memberStalled, .slowLink, .advertisedURL],
      .memberRestarted: [.memberPauses, .slowLink],
      .oneWayLink: [.memberStalled, .memberBehind, .slowLink, .failingRequests],
      .memberStalled: [.failingRequests, .advertisedURL],
    ]
  }()

  package let observation: Observation
  /// Failures, then warnings, then notes, with causes before effects. A failure of the `--local` member comes first.
  package let findings: [Finding]
  package let omissions: [Omission]

  package init(_ observation: Observation) {
    if observation.isKine {  // kine implements etcd's API on top of SQL, so the rules don't apply to it.
      self.observation = observation
      self.findings = [Kine.finding]
      self.omissions = []
      return
    }
    var all = Self.stateRules.flatMap { $0(observation) }
    var omissions = Rules.omissions(observation)
    if let window = observation.window {
      all += Self.samplingRules.flatMap { $0(observation, window) }
      omissions += window.omissions
    }
    for rule in Self.symptomRules { all += rule(observation, all) }
    all = Rules.allowingForOwnTraffic(Self.removingEffects(from: all, observation), observation)
    var reported = all.sorted(by: Self.isReportedBefore)
    reported = observation.describingSeparateClusters(in: observation.explainingLocalMember(in: reported))
    self.observation = observation
    self.findings = reported.map { observation.addingEndpoints(to: $0, among: reported) }
    self.omissions = omissions
  }

  /// Drops the findings that another finding explains, or that would mislead.
  private static func removingEffects(from findings: [Finding], _ observation: Observation) -> [Finding] {
    let causes = findings.filter { $0.severity >= .degraded }
    let hasDelays =
      causes.contains { $0.code == .slowAnswers } || observation.reached.contains(where: causes.explainDelays)
    let hasLongWaits = findings.contains { $0.code == .longWaits }
    // A cluster-wide `staleEndpoint` finding says that the cluster seems to have shrunk to one member.
    let hasLostMembers = findings.contains { $0.code == .staleEndpoint && $0.member == nil }
    let hasProblems = findings.contains { $0.code != .recentStart }
    return findings.filter { finding in
      // Keep a recent start only alongside other findings, because on its own it is usually a rolling restart.
      if finding.code == .recentStart { return hasProblems }
      // etcd counts a read that waited for other members as slow, so delays and long waits explain slow requests.
      if hasDelays, finding.code == .slowRequests { return false }
      if hasLongWaits, finding.code == .slowRequests, finding.severity == .note { return false }
      // Drop the advice to omit an endpoint, because it would hide that its member is missing.
      if hasLostMembers, finding.code == .staleEndpoint, finding.severity == .note { return false }
      return !causes.contains { $0.hasSameMember(as: finding) && effects[$0.code, default: []].contains(finding.code) }
    }
  }

  private static func isReportedBefore(_ first: Finding, _ second: Finding) -> Bool {
    // Degraded and unhealthy form one group, because a degraded member may be why the cluster is unhealthy.
    let firstGroup = min(first.severity, .degraded)
    let secondGroup = min(second.severity, .degraded)
    if firstGroup != secondGroup { return firstGroup > secondGroup }
    let order = Finding.Code.allCases
    return order.firstIndex(of: first.code)! < order.firstIndex(of: second.code)!
  }

  package var severity: Finding.Severity { findings.map(\.severity).max() ?? .note }

  package var verdict: Verdict {
    switch severity {
    case .note, .warning: .healthy
    case .unknown: .unknown
    case .degraded: .degraded
    case .unhealthy: .unhealthy
    }
  }

  /// How many more voters the cluster can lose and still accept writes; nil if it is unhealthy, or if that is unknown.
  package var faultTolerance: Int? {
    let worstCase = observation.faultTolerance(assumingUncheckedLinksWork: false)
    let bestCase = observation.faultTolerance(assumingUncheckedLinksWork: true)
    guard verdict != .unhealthy, worstCase == bestCase else { return nil }
    return worstCase
  }

  /// The texts of the findings that could keep a member from rejoining after a restart.
  package var restartWarnings: [String] {
    findings.filter { $0.code.has(.preventsRejoining) }.map(\.text)
  }
}
