import EtcdAPI

/// The number of voting members in each state.
package struct Voters: Sendable, Equatable {
  package var count: Int
  /// The voters that are known to be running.
  package var up: Int
  /// The voters that take part in writes.
  var working: Int
  /// The voters whose state could not be determined.
  var unknown: Int

  package var quorum: Int { count / 2 + 1 }
  /// True if there is no quorum even if all voters of unknown state are running.
  package var areTooFew: Bool { up + unknown < quorum }
  var haveWorkingQuorum: Bool { working >= quorum }

  /// Says how many voters are running, and how many are needed.
  package var shortage: String {
    let verb = up == 1 ? "is" : "are"
    return "\(up) of \(count) members \(verb) up, but quorum requires \(quorum)"
  }
}

extension Observation {
  /// The number of voters in each state; nil if no endpoint returned the member list.
  package var voters: Voters? { voters(without: nil) }

  var voterCount: Int { members.count { !$0.isLearner } }

  func voters(without id: UInt64?) -> Voters? {
    let conditions = members.filter { !$0.isLearner && $0.id != id }.map(condition(of:))
    if conditions.isEmpty { return nil }
    return Voters(
      count: conditions.count,
      up: conditions.count(where: \.isRunning),
      working: workingVoters.count { $0.id != id },
      unknown: conditions.count { $0 == .unknown || $0 == .refusing })
  }

  /// True if so many voters are out of reach that this machine may be the one that is cut off from a working cluster.
  var mayHaveQuorumElsewhere: Bool {
    let outOfReach = probes.filter { $0.failure?.connectionProblem == .network && !$0.isLearner }
    return Set(outOfReach.compactMap(\.member?.id)).count > voterCount / 2
  }

  /// Why writes might fail while this member is stopped or busy; nil if they are known to continue.
  package func objection(toStopping member: Member) -> String? {
    if member.isLearner { return nil }
    guard let voters else { return "no endpoint returned the member list" }
    let others = workingVoters.map(\.id).filter { $0 != member.id }
    if others.count < voters.quorum {
      let verb = others.count == 1 ? "is" : "are"
      return """
        without \(member.title), only \(others.count) of \(voters.count) members \(verb) known to be healthy, which is \
        not a quorum
        """
    }
    if !canElectLeader(among: others, quorum: voters.quorum, broken: brokenLinks) {
      let names = proseList(others.map(name(of:)))
      return "without \(member.title), no leader could be elected, because of broken connections between \(names)"
    }
    return reconnectionProblems.first { !$0.concerns(member) }?.text
  }

  /// A warning if quorum without this member depends on a running voter that may be cut off from the leader.
  package func doubt(aboutStopping member: Member) -> String? {
    guard let voters, let evidence = unverifiedVotersText else { return nil }
    let others = workingVoters.filter { $0.id != member.id }
    let verified = others.filter { !unverifiedVoters.contains($0) }
    let dependsOnUnverified = verified.count < voters.quorum && verified.count < others.count
    guard !member.isLearner, dependsOnUnverified else { return nil }
    return "the cluster may lose quorum without \(member.title): \(evidence)"
  }

  /// Why members might fail to reconnect after a restart; nil if no reason is known.
  package var objectionToBreakingLinks: String? { reconnectionProblems.first?.text }

  /// How many voters the cluster can lose, whichever they are; nil without quorum, or if a voter's state is unknown.
  func faultTolerance(assumingUncheckedLinksWork: Bool) -> Int? {
    guard let voters, voters.unknown == 0, voters.haveWorkingQuorum else { return nil }
    if !reconnectionProblems.isEmpty { return 0 }
    let restarted = reached.filter { window?.hasRestarted($0) == true }.map(\.id)
    let reliable = workingVoters.map(\.id).filter { !restarted.contains($0) }
    let upperBound = max(0, reliable.count - voters.quorum)
    var broken = brokenLinks
    if !assumingUncheckedLinksWork { broken.formUnion(uncheckedLinks) }
    if broken.isEmpty { return upperBound }
    func survives(failures: Int) -> Bool {
      reliable.combinations(of: reliable.count - failures).allSatisfy { survivors in
        canElectLeader(among: survivors, quorum: voters.quorum, broken: broken)
      }
    }
    var tolerated = 0
    while tolerated < upperBound, survives(failures: tolerated + 1) { tolerated += 1 }
    return tolerated
  }

  /// True if `ids` contains a quorum without a broken link. Only such a quorum is sure to elect a leader. It isn't
  /// enough that one member can reach a quorum, because its log may be too short to win their votes.
  private func canElectLeader(among ids: [UInt64], quorum: Int, broken: Set<Link>) -> Bool {
    ids.combinations(of: quorum).contains { group in !broken.contains { $0.isSubset(of: group) } }
  }

  /// The findings about voters whose peer connections work now, but could not be opened again.
  private var reconnectionProblems: [Finding] {
    var peersOnly = self
    peersOnly.ports.removeAll { $0.use != .peer }
    peersOnly.certificates.removeAll { $0.use != .peer }
    let rules = [
      Rules.certificateValidity, Rules.failedHandshakes, Rules.unfitPeerCertificates, Rules.peerPorts,
      Rules.peerSchemes, Rules.peerURLsAtClientPorts,
    ]
    return rules.flatMap { $0(peersOnly) }.filter { finding in
      finding.severity >= .degraded && workingVoters.contains(where: finding.concerns)
    }
  }
}
