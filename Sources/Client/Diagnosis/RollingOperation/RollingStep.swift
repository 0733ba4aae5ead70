import EtcdAPI

/// A step of a rolling operation, for which the diagnosis is consulted first.
package enum RollingStep: Sendable {
  case restart(Member)
  case defragment(Member)
  case remove(Member)
  /// Adds a member, which copies the leader's data.
  case add(replacing: Member?)
  /// Compacts the history, in preparation for defragmenting all members.
  case compact

  /// The member that must hand over leadership before the step.
  package var member: Member? {
    switch self {
    case .restart(let member), .defragment(let member), .remove(let member): member
    case .add(let old): old
    case .compact: nil
    }
  }
}

/// A finding that is a reason not to take a step now.
package struct Hazard: Sendable {
  package enum Response: Sendable, Comparable {
    /// The step would interrupt work in progress. If that work is stuck, the step may be the repair, so it is only
    /// postponed for a while.
    case postpone
    /// The step would do harm for as long as the finding lasts.
    case wait
    /// The step would do harm, and the finding won't go away by itself.
    case refuse
  }

  package let finding: Finding
  package let response: Response
}

extension Diagnosis {
  /// The most serious reason not to take a step. Quorum is checked separately.
  package func hazard(before step: RollingStep) -> Hazard? {
    let hazards = findings.compactMap { finding in
      response(to: finding, before: step).map { Hazard(finding: finding, response: $0) }
    }
    return hazards.max(of: \.response)
  }

  /// The findings to warn about during a rolling operation. Most don't stop it, because it may be their repair.
  package var rollingWarnings: [Finding] {
    findings.filter { finding in
      if finding.code.has(.alwaysWarns) { return true }
      // Of the members that are down, warn only about one that was left out of a restore, which a restart won't help.
      if finding.code == .memberDown {
        return observation.members.contains { $0.isAbsentInitialMember && finding.concerns($0) }
      }
      return finding.severity >= .degraded && !finding.code.has(.coveredByPlans)
    }
  }

  private func response(to finding: Finding, before step: RollingStep) -> Hazard.Response? {
    if finding.code == .twoLeaders { return .refuse }
    switch step {
    case .add(let old):
      let copiesSuspectData = finding.code == .dataDiffers && observation.wouldCopySuspectData(replacing: old)
      return copiesSuspectData ? .refuse : nil
    case .compact:
      return [.backupRunning, .defragmenting].contains(finding.code) ? .wait : nil
    case .defragment(let member):
      if finding.code.has(.endangersData), finding.concerns(member) { return .refuse }
      if finding.code == .defragmenting { return .wait }
      if finding.code == .backupRunning, finding.concerns(member) { return .wait }
      return shouldAwait(finding, beforeStopping: member) ? .postpone : nil
    case .restart(let member):
      if finding.code.has(.endangersData), finding.concerns(member) { return .refuse }
      return shouldAwait(finding, beforeStopping: member) ? .postpone : nil
    case .remove(let member):
      // The data of a member that is being removed is discarded, so its own recovery isn't worth waiting for.
      guard observation.works(member) else { return nil }
      return shouldAwait(finding, beforeStopping: member) ? .postpone : nil
    }
  }

  /// True if the finding describes work in progress that should finish before the member stops.
  private func shouldAwait(_ finding: Finding, beforeStopping member: Member) -> Bool {
    let isSameMember = finding.concerns(member)
    switch finding.code {
    case .backupRunning: return isSameMember
    case .defragmenting: return isSameMember || observation.works(member)  // Two members would be unavailable at once.
    case .receivingSnapshot: return isSameMember || observation.leads(member)  // The leader sends the snapshot.
    case .memberBehind: return !isSameMember && observation.works(member)  // Quorum could depend on the lagging member.
    default: return false
    }
  }
}
