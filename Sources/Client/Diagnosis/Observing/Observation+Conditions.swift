import EtcdAPI

// Decides whether a member is up, down or unknown. Verdicts, member counts and safety checks all use these conditions.
extension Observation {
  /// The state of a member as seen from this client. Scripts depend on the raw values.
  package enum Condition: String, Sendable {
    /// The member responds, and completed a read and a write if they were tried.
    case serving
    case leaderless
    /// The member has a leader, but a read or a write timed out.
    case stalled
    /// The member responds, but denies this user access.
    case refusing
    case down
    /// This client can't reach the member, but its peers have received traffic from it during the check.
    case unreachable
    /// This client can't reach the member, or not in time, and nothing shows whether it is working.
    case unknown
    case unstarted
    /// A member of a different cluster responded.
    case foreign

    package var isResponding: Bool { [.serving, .leaderless, .stalled, .refusing].contains(self) }
    var isRunning: Bool { isResponding || self == .unreachable }
  }

  package func condition(of probe: Probe) -> Condition {
    let condition = apparentCondition(of: probe)
    return condition == .stalled && hasTimedOutInCongestion(probe) ? .unknown : condition
  }

  private func apparentCondition(of probe: Probe) -> Condition {
    if isFromExpectedMember(probe) { return condition(ofResponding: probe) }
    if isForeign(probe) { return condition(ofForeign: probe) }
    if probe.member?.name == "" { return .unstarted }  // A member has no name until its first start.
    if probe.failure?.isRefusedAccess == true {
      // A healthy learner refuses most requests, so judge it by its metrics.
      guard probe.isLearner, probe.metrics != nil else { return .refusing }
      return probe.lacksLeader ? .leaderless : .serving
    }
    // A member that returns only metrics is running: logging in needs a leader, but fetching metrics doesn't.
    if probe.header == nil, probe.metrics != nil { return probe.lacksLeader ? .leaderless : .stalled }
    return condition(ofUnresponsive: probe)
  }

  private func condition(ofResponding probe: Probe) -> Condition {
    if probe.lacksLeader { return .leaderless }
    if let error = probe.read?.error { return error.isUnavailableOrTimeout ? .stalled : .refusing }
    if probe.isWriteUnanswered || probe.failure?.isUnavailableOrTimeout == true { return .stalled }
    return .serving
  }

  private func condition(ofForeign probe: Probe) -> Condition {
    if probe.isGiven { return .foreign }
    // Trust the peers first, because an advertised `localhost` or private address may lead elsewhere from this machine.
    if isHeardByPeers(probe.member) == true { return .unreachable }
    return canReachAdvertisedURLs ? .foreign : .unknown
  }

  private func condition(ofUnresponsive probe: Probe) -> Condition {
    // This client's own downloads may explain the silence, unless the peers' metrics also show the member as silent.
    if mayBeDelayedByMetrics(probe), isHeardByPeers(probe.member) != false { return .unknown }
    if probe.isGiven || probe.seemsFrozen { return .down }  // The user's own endpoint failed, or the server hangs.
    if host?.isBypassed == true, isOfLocalMember(probe) { return .down }  // It has already failed on its own host.
    if let isHeard = isHeardByPeers(probe.member) {
      if isHeard { return .unreachable }
      // Believe the peers only if they have a leader. Otherwise, they may be the ones that are partitioned.
      if reached.contains(where: { !$0.lacksLeader }) { return .down }
    }
    // If other advertised URLs work from here and this one shows no sign of a server, the member is down.
    if canReachAdvertisedURLs, probe.header == nil, !probe.isInaccessible { return .down }
    return .unknown
  }

  /// The best condition among all of the member's addresses.
  package func condition(of member: Member) -> Condition {
    let own = probes.filter { $0.member?.id == member.id }
    let conditions = own.map(condition(of:))
    if conditions.contains(.serving) { return .serving }
    // If only this client lacks a route to the member and its peers still hear from it, it counts as a running voter.
    let lacksRoute = own.allSatisfy { $0.failure?.connectionProblem == .network }
    if conditions.first == .down, lacksRoute, isHeardByPeers(member) == true { return .unreachable }
    return conditions.preferring(\.isResponding).first ?? .unknown
  }

  func probes(_ conditions: Condition...) -> [Probe] { probes.filter { conditions.contains(condition(of: $0)) } }

  var isAnyMemberResponding: Bool { probes.contains { condition(of: $0).isResponding } }

  /// The member's best probe; nil if it didn't respond.
  package func probe(of member: Member) -> Probe? {
    let responding = probes.filter { $0.member?.id == member.id && condition(of: $0).isResponding }
    return responding.preferring { condition(of: $0) == .serving }.first
  }

  /// True if the member is serving, or if this client can't reach it but its peers can.
  package func works(_ member: Member) -> Bool { [.serving, .unreachable].contains(condition(of: member)) }

  /// Describes the member's condition as a phrase to follow its name, such as `is up, but has no leader`.
  package func state(of member: Member) -> String {
    switch condition(of: member) {
    case .down, .unknown: "does not answer"
    case .unstarted: "has not been started"
    case .foreign: "cannot be reached, because a member of another cluster is using its address"
    case .unreachable: "is up, but not reachable from here"
    case .leaderless: "is up, but has no leader"
    case .stalled: "is up, but can't serve reads"
    case .refusing: "is up"
    case .serving where alarms?.isEmpty == false: "is up, but the cluster has an active alarm"
    case .serving where leader?.id == member.id: "is up and healthy, and is the leader"
    case .serving: "is up and healthy"
    }
  }
}
