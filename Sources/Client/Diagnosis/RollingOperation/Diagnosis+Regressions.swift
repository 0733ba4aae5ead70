import EtcdAPI
import GoText

// The check that keeps a rolling restart from spreading a faulty configuration with which a member still runs.
extension Diagnosis {
  /// Problems that don't go away by themselves. Slowness and reconnections are normal just after a restart.
  private static let lastingProblems: Set<Finding.Code> = [
    .certificateExpired, .certificateUnfit, .peerPortClosed, .corruptAlarm, .dataDiffers, .storageFailed, .descriptors,
    .memberError,
  ]

  /// A serious problem that a member didn't have before its restart; nil if there is none.
  package func regression(of member: Member, since earlier: Diagnosis) -> Finding? {
    if let finding = spaceRegression(of: member, since: earlier.observation) { return finding }
    // A member that was down may already have had any problem that the others had.
    let wasWorking = earlier.observation.works(member)
    let known = earlier.findings.filter { !wasWorking || $0.member == nil || $0.member == member.title }
    let codes = Self.lastingProblems.subtracting(known.filter { $0.severity >= .degraded }.map(\.code))
    return findings.first { $0.member == member.title && $0.severity >= .degraded && codes.contains($0.code) }
  }

  /// Compares quotas instead of findings, which name only the fullest member and also appear when a database grows.
  private func spaceRegression(of member: Member, since earlier: Observation) -> Finding? {
    guard let probe = observation.probe(of: member), let quota = probe.quota, let size = probe.size else {
      return earlier.isRaised(.nospace) ? nil : findings.first { $0.code == .noSpaceAlarm }
    }
    guard let oldQuota = earlier.probe(of: member)?.quota ?? earlier.reached.compactMap(\.quota).min(),
      quota < oldQuota, Double(size) >= Double(quota) * Limits.quotaCritical
    else { return nil }
    var remedy = "raise --quota-backend-bytes, and restart \(member.title) again"
    if observation.isRaised(.nospace) { remedy += ". Then clear the NOSPACE alarm with `alarm disarm`" }
    return Finding(
      .quota, .degraded, of: member.title,
      "its quota is now \(sizeText(quota)) instead of \(sizeText(oldQuota)), and its database uses \(sizeText(size))",
      remedy: remedy)
  }
}
