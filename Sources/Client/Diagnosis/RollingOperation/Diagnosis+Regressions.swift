import EtcdAPI
import GoText

// Stops a rolling restart from spreading a faulty configuration that doesn't prevent a member from starting.
extension Diagnosis {
  /// A serious problem that a member didn't have before its restart, or a quota that is still too small.
  package func regression(of member: Member, since earlier: Diagnosis) -> Finding? {
    if let finding = spaceRegression(of: member, since: earlier.observation) { return finding }
    // If the member was down, count the other members' problems as known too, because it may have shared them.
    let wasWorking = earlier.observation.works(member)
    let known = earlier.findings.filter { !wasWorking || $0.member == nil || $0.concerns(member) }
    let knownCodes = known.filter { $0.severity >= .degraded }.map(\.code)
    return findings.first {
      $0.concerns(member) && $0.severity >= .degraded && $0.code.has(.lasting) && !knownCodes.contains($0.code)
    }
  }

  /// A finding if the member's quota is too small after its restart. This compares the quotas directly, because the
  /// usual quota findings name only the fullest member, and also appear when a database grows.
  private func spaceRegression(of member: Member, since earlier: Observation) -> Finding? {
    guard let probe = observation.probe(of: member), let quota = probe.quota, let size = probe.size else {
      return earlier.isRaised(.nospace) ? nil : findings.first { $0.code == .noSpaceAlarm }  // Only a new alarm counts.
    }
    let oldQuota = earlier.probe(of: member)?.quota ?? earlier.reached.compactMap(\.quota).min()
    let text: String
    if let oldQuota, quota < oldQuota, Double(size) >= Double(quota) * Limits.quotaCritical {
      text =
        "its quota is now \(sizeText(quota)) instead of \(sizeText(oldQuota)), "
        + "and its database uses \(sizeText(size))"
    } else if let problem = quotaProblem(of: member) {
      // Report this even if the quota is unchanged, because an earlier, interrupted run may have lowered it.
      text = problem
    } else {
      return nil
    }
    var remedy = "raise --quota-backend-bytes, and restart \(member.title) again"
    if observation.isRaised(.nospace) { remedy += ". Then clear the NOSPACE alarm with `alarm disarm`" }
    return Finding(.quota, .degraded, of: member, text, remedy: remedy)
  }

  /// The warnings, for the plan of a rolling restart, about members whose database exceeds their quota.
  package func quotaWarnings(forRestarting members: [Member]) -> [String] {
    members.compactMap(quotaProblem).map {
      "\($0); etch will stop after this member unless its restart raises the quota"
    }
  }

  /// Describes the problem if the member's database exceeds its quota while another member has a larger quota.
  private func quotaProblem(of member: Member) -> String? {
    guard let probe = observation.probe(of: member), let quota = probe.quota, let size = probe.size, size >= quota,
      let largest = observation.reached.compactMap(\.quota).max(), quota < largest
    else { return nil }
    return """
      the database of \(member.title) (\(sizeText(size))) exceeds its quota of \(sizeText(quota)), while another \
      member has a quota of \(sizeText(largest))
      """
  }
}
