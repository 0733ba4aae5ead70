import EtcdAPI
import GoText

/// The plan for freeing database space. Compaction can't be undone, so a plan is made only if every step can succeed.
package struct SpaceRepair: Sendable {
  /// The timeout for compaction and defragmentation, which process the whole database.
  package static let timeout = Duration.seconds(600)
  package static let timeoutFlag = "--command-timeout 10m"
  static let command: SuggestedCommand = "fix nospace"
  /// etcd's default limit. With a small quota, one such request can raise the alarm long before the database is full.
  private static let requestSizeMax: Int64 = 1536 << 10

  package let revision: Int64
  package let defragmentation: DefragmentationPlan
  /// Warnings to show before the plan is carried out.
  package let warnings: [String]

  /// - Throws: an error if the steps would do harm, or would not restore writes.
  package init(_ diagnosis: Diagnosis) throws(EtcdError) {
    let observation = diagnosis.observation
    try Self.checkSafety(diagnosis)
    // A member that is still over its quota raises the alarm again with the next write that it applies.
    let unreachable = observation.probes(.unreachable, .unknown).map(\.name)
    if !unreachable.isEmpty {
      throw Self.refusal(
        cause: "\(list(unreachable)) can't be reached from here, and would stay full",
        remedy: "give an address for each member with --endpoints, or run this where their client URLs work")
    }
    if let learner = Self.fullLearners(observation).first {
      throw Self.refusal(
        cause: "the learner \(learner.title) would stay full", remedy: Self.learnerRemedy(learner, observation))
    }
    if let contents = observation.contents, let quota = observation.fullest?.quota,
      Double(contents.bytes) >= Double(quota) * Limits.quotaFault
    {
      throw Self.refusal(cause: "a compaction would not make room", remedy: Self.keysRemedy(contents))
    }
    guard let revision = observation.serving.compactMap(\.revision).min() else {
      throw Self.refusal(cause: "no member tells its revision")
    }
    self.revision = revision
    defragmentation = DefragmentationPlan(observation)
    var warnings = defragmentation.warnings
    if defragmentation.leftOut.contains(where: { !$0.isLearner }) {
      warnings.append("if the alarm returns with a member that is left out, run `fix nospace` again")
    }
    self.warnings = warnings
  }

  /// True if the alarm is still raised although every database has room, as after a restart with a larger quota.
  /// The history then doesn't have to be compacted.
  package static func needsOnlyDisarming(_ observation: Observation) -> Bool {
    guard observation.isRaised(.nospace), !observation.serving.isEmpty,
      observation.probes(.unreachable, .unknown).isEmpty
    else { return false }
    return observation.reached.allSatisfy { probe in
      guard let size = probe.size, let quota = probe.quota else { return false }
      return Double(size) < Double(quota) * Limits.quotaWarning && quota - size > requestSizeMax
    }
  }

  /// Throws if it isn't safe to take the next step.
  package static func checkSafety(_ diagnosis: Diagnosis) throws(EtcdError) {
    // Compaction would delete the history that shows which member has the correct data.
    if diagnosis.observation.isRaised(.corrupt) {
      throw EtcdError(
        .failedPrecondition, "the alarm CORRUPT is raised, too, and must be resolved first",
        cause: "no alarm was disarmed", remedy: Remedy.differingData())
    }
    let obstacle = diagnosis.findings.first { finding in
      switch finding.code {
      case .noSpaceAlarm: false
      case .notPermitted, .onlyLearner: true
      default: finding.severity == .unhealthy
      }
    }
    guard let obstacle else { return }
    if obstacle.commands.isEmpty, let remedy = obstacle.remedy { throw refusal(cause: obstacle.text, remedy: remedy) }
    throw refusal(cause: obstacle.text)
  }

  private static func refusal(cause: String, remedy: String = "see `status`") -> EtcdError {
    EtcdError(.failedPrecondition, "cannot make room", cause: cause, remedy: remedy)
  }

  /// Includes the learners whose size or quota is unknown.
  static func fullLearners(_ observation: Observation) -> [Member] {
    observation.reached.filter { $0.isLearner && $0.fullness ?? 1 >= Limits.quotaFault }.compactMap(\.member)
  }

  static func learnerRemedy(_ learner: Member, _ observation: Observation) -> String {
    let argument = observation.word(for: learner)
    return """
      etcd can't defragment the learner \(learner.title), which would raise the alarm again. First `member promote \
      \(argument)`, or `member remove \(argument)` and add it again afterwards
      """
  }

  /// The remedy for a database that is still full after all steps. It blames the keys only if they were measured.
  package static func remedyAfterwards(_ observation: Observation) -> String {
    if let contents = observation.contents, let quota = observation.fullest?.quota, contents.bytes > quota / 2 {
      return keysRemedy(contents)
    }
    return "restart the members with a larger --quota-backend-bytes; `du` shows how much of the space the keys take"
  }

  /// The remedy for a database that is filled by current keys rather than by history.
  package static func keysRemedy(_ contents: Contents?) -> String {
    let largest = contents?.largest.map { " (\($0))" } ?? "; `du` shows where"
    return """
      the keys themselves take the space\(largest). Delete some, which works during the alarm, and run `fix nospace`; \
      or restart the members with a larger --quota-backend-bytes
      """
  }
}
