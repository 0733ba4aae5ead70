import EtcdAPI
import GoText

/// The plan for making room in a database. A compaction can't be undone, so the plan exists only if all steps can follow.
package struct SpaceRepair: Sendable {
  /// A defragmentation rewrites the whole database, and the member doesn't answer meanwhile.
  package static let timeout = Duration.seconds(600)
  package static let timeoutFlag = "--command-timeout 10m"
  /// etcd's default. One such request can raise the alarm of a small quota long before the file has reached it.
  private static let requestSizeMax: Int64 = 1536 << 10

  package let revision: Int64
  package let defragmentation: DefragmentationPlan
  /// Warnings for the operator, to be shown beforehand.
  package let warnings: [String]

  /// - Throws: the reason why the steps would not end with working writes, or would do harm.
  package init(_ diagnosis: Diagnosis) throws(EtcdError) {
    let seen = diagnosis.observation
    try Self.checkSafety(diagnosis)
    // A member over its quota raises the alarm again with the next write that it applies.
    let hidden = seen.probes(.unreachable, .unknown).map(\.name)
    if !hidden.isEmpty {
      throw Self.refusal(
        "\(Rules.list(hidden)) can't be reached from here, and would stay full",
        "give an address for each member with --endpoints, or run this where their client URLs work")
    }
    if let learner = Self.fullLearners(seen).first {
      throw Self.refusal("the learner \(learner.title) would stay full", Self.learnerRemedy(learner, seen))
    }
    if let contents = seen.contents, let quota = seen.fullest?.quota,
      Double(contents.bytes) >= Double(quota) * Limits.quotaFault
    {
      throw Self.refusal("a compaction would not make room", Self.keysRemedy(contents))
    }
    guard let revision = seen.serving.compactMap(\.revision).min() else {
      throw Self.refusal("no member tells its revision", "see `status`")
    }
    self.revision = revision
    defragmentation = DefragmentationPlan(seen)
    let isAnyDown = defragmentation.leftOut.contains { !$0.isLearner }
    warnings =
      defragmentation.warnings
      + (isAnyDown ? ["if the alarm returns with a member that is left out, run `fix nospace` again"] : [])
  }

  /// True if the alarm has outlived its cause, as after a restart with a larger quota. Disarming it is then enough, and the
  /// history can stay.
  package static func needsOnlyDisarming(_ seen: Observation) -> Bool {
    seen.isRaised(.nospace) && !seen.serving.isEmpty && seen.probes(.unreachable, .unknown).isEmpty
      && seen.reached.allSatisfy { probe in
        guard let size = probe.size, let quota = probe.quota else { return false }
        return Double(size) < Double(quota) * Limits.quotaWarning && quota - size > requestSizeMax
      }
  }

  /// Throws if the cluster is in no state for the next step.
  package static func checkSafety(_ diagnosis: Diagnosis) throws(EtcdError) {
    // A compaction would delete the history that shows which member is right.
    if diagnosis.observation.isRaised(.corrupt) {
      throw EtcdError(
        .failedPrecondition, "the alarm CORRUPT is raised, too, and must be resolved first",
        cause: "no alarm was disarmed", remedy: Remedy.differingData())
    }
    let obstacle = diagnosis.findings.first {
      $0.severity == .unhealthy && $0.code != .noSpaceAlarm || [.notPermitted, .onlyLearner].contains($0.code)
    }
    if let obstacle {
      throw refusal(obstacle.text, (obstacle.commands.isEmpty ? obstacle.remedy : nil) ?? "see `status`")
    }
  }

  private static func refusal(_ cause: String, _ remedy: String) -> EtcdError {
    EtcdError(.failedPrecondition, "cannot make room", cause: cause, remedy: remedy)
  }

  static func fullLearners(_ seen: Observation) -> [Member] {
    seen.reached.filter { $0.isLearner && $0.fullness ?? 1 >= Limits.quotaFault }.compactMap(\.member)
  }

  static func learnerRemedy(_ learner: Member, _ seen: Observation) -> String {
    let word = seen.word(for: learner)
    return
      "etcd can't defragment the learner \(learner.title), which would raise the alarm again. First `member promote \(word)`, "
      + "or `member remove \(word)` and add it again afterwards"
  }

  /// For a database that is still full after all steps. Only keys that were counted are blamed.
  package static func remedyAfterwards(_ seen: Observation) -> String {
    if let contents = seen.contents, let quota = seen.fullest?.quota, contents.bytes > quota / 2 {
      return keysRemedy(contents)
    }
    return "restart the members with a larger --quota-backend-bytes; `du` shows how much of the space the keys take"
  }

  /// For a database that its current keys fill.
  package static func keysRemedy(_ contents: Contents?) -> String {
    let largest = contents?.largest.map { " (\($0))" } ?? "; `du` shows where"
    return "the keys themselves take the space\(largest). Delete some, which works during the alarm, and run "
      + "`fix nospace`; or restart the members with a larger --quota-backend-bytes"
  }
}
