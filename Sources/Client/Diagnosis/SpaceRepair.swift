import EtcdAPI
import GoText

/// The plan for freeing database space. Compaction can't be undone, so a plan is made only if every step can succeed.
package struct SpaceRepair: Sendable {
  /// The timeout for compaction and defragmentation, which process the whole database.
  package static let timeout = Duration.seconds(600)
  package static let timeoutFlag = "--command-timeout 10m"
  static let command: SuggestedCommand = "fix nospace"
  /// The remedy for a memory that is filled by current keys rather than by history.
  package static let memoryRemedy = EtcdError.memoryFullRemedy + "; `du` shows the largest directories"
  /// etcd's default request size limit. With a small quota, one such request can raise the alarm on its own.
  private static let requestSizeMax: Int64 = 1536 << 10

  package let revision: Int64
  package let defragmentation: DefragmentationPlan
  /// Warnings to show before the plan is carried out.
  package let warnings: [String]

  /// - Throws: an error if the steps would do harm, or would not restore writes.
  package init(_ diagnosis: Diagnosis) throws(EtcdError) {
    let observation = diagnosis.observation
    try Self.checkSafety(diagnosis)
    // All members must be reachable: one that stays over its quota raises the alarm again when it next applies a write.
    let unreachable = observation.probes(.unreachable, .unknown).map(\.name)
    if !unreachable.isEmpty {
      throw Self.refusal(
        cause: "\(proseList(unreachable)) cannot be reached from this machine, and every member must be defragmented",
        remedy: """
          pass an address for each member with --endpoints, or run the command on a machine that can reach all client \
          URLs
          """)
    }
    if let learner = Self.fullLearners(observation).first {
      throw Self.refusal(
        cause: "the database of the learner \(learner.title) would stay full",
        remedy: Self.learnerRemedy(learner, observation))
    }
    if let contents = observation.contents, let quota = observation.fullest?.quota,
      Double(contents.bytes) >= Double(quota) * Limits.quotaCritical
    {
      throw Self.refusal(
        cause: "compacting the history would not free enough space",
        remedy: Self.quotaRemedy(observation) ?? Self.keysRemedy(contents))
    }
    if let full = observation.reached.first(where: \.staysFullAfterCompaction) {
      throw Self.refusal(
        cause:
          "current keys or leases fill the memory of \(full.name), so compacting the history would not free enough",
        remedy: Self.memoryRemedy)
    }
    guard let revision = observation.serving.compactMap(\.revision).min() else {
      throw Self.refusal(cause: "no member reported its current revision")
    }
    self.revision = revision
    defragmentation = DefragmentationPlan(observation)
    var warnings = defragmentation.warnings
    if defragmentation.skippedMembers.contains(where: { !$0.isLearner }) {
      warnings.append(
        "a skipped member may raise the NOSPACE alarm when it rejoins; if it does, run `fix nospace` again")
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
        .failedPrecondition, "the CORRUPT alarm is also raised and must be resolved first; no alarm was disarmed",
        remedy: SharedAdvice.differingData())
    }
    let obstacle = diagnosis.findings.first { finding in
      switch finding.code {
      case .noSpaceAlarm, .memoryFull: false
      case .notPermitted, .onlyLearner: true  // The cluster could not be checked.
      default: finding.severity == .unhealthy
      }
    }
    guard let obstacle else { return }
    if obstacle.commands.isEmpty, let remedy = obstacle.remedy { throw refusal(cause: obstacle.text, remedy: remedy) }
    throw refusal(cause: obstacle.text)  // Refers to `status`, which shows a remedy together with its commands.
  }

  private static func refusal(cause: String, remedy: String = "see `status` for details") -> EtcdError {
    EtcdError(
      .failedPrecondition, "cannot free database space", cause: cause, remedy: remedy)
  }

  /// The learners whose database is nearly full, or whose size or quota is unknown.
  static func fullLearners(_ observation: Observation) -> [Member] {
    observation.reached.filter { $0.isLearner && ($0.quotaUsage ?? 1) >= Limits.quotaCritical }.compactMap(\.member)
  }

  static func learnerRemedy(_ learner: Member, _ observation: Observation) -> String {
    let argument = observation.commandArgument(for: learner)
    return """
      etcd cannot defragment a learner, so \(learner.title) would raise the NOSPACE alarm again. Before freeing space, \
      either promote it with `member promote \(argument)`, or remove it with `member remove \(argument)` and add it \
      back later
      """
  }

  /// The remedy for a database that is still full after all steps. It blames the keys only if they were measured.
  package static func remedyIfStillFull(_ observation: Observation) -> String {
    if let remedy = quotaRemedy(observation) { return remedy }
    if let contents = observation.contents, let quota = observation.fullest?.quota, contents.bytes > quota / 2 {
      return keysRemedy(contents)
    }
    return "restart the members with a larger --quota-backend-bytes; `du` shows how much space the keys use"
  }

  /// Advice to give all members the largest quota; nil if that would not solve the problem.
  static func quotaRemedy(_ observation: Observation) -> String? {
    guard let (names, quota) = observation.undersizedQuotas else { return nil }
    let order = names.count > 1 ? ", one at a time" : ""
    let nextStep = observation.isRaised(.nospace) ? ", and then run `fix nospace` to disarm the alarm" : ""
    return """
      the members' quotas differ, and the data fits in the largest (\(sizeText(quota))). Restart \(proseList(names)) \
      with `--quota-backend-bytes \(quota)`\(order)\(nextStep)
      """
  }

  /// The remedy for a database that is filled by current keys rather than by history.
  package static func keysRemedy(_ contents: Contents?) -> String {
    let detail = contents?.largest ?? "see `du`"
    return """
      most of the space is used by current keys (\(detail)). Delete keys that you no longer need and run \
      `fix nospace`, or restart the members with a larger --quota-backend-bytes. Deletes work even while the NOSPACE \
      alarm is raised
      """
  }
}
