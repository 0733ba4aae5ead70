import EtcdAPI
import GoText

/// The plan for making room in a database. A compaction can't be undone, so the plan exists only if all steps can follow.
package struct SpaceRepair: Sendable {
  /// A defragmentation rewrites the whole database, and the member doesn't answer meanwhile.
  package static let timeout = Duration.seconds(600)
  package static let timeoutFlag = "--command-timeout 10m"

  package let revision: Int64
  /// The members to defragment. The leader is last: while it is busy, all of them wait.
  package let members: [Probe]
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
    let working = seen.reached.filter { seen.condition(of: $0) == .serving && !$0.isLearner }
    members = working.filter { $0.id != seen.leader?.id } + working.filter { $0.id == seen.leader?.id }
    let skipped = seen.members.filter { member in !member.name.isEmpty && !working.contains { $0.id == member.id } }
    warnings =
      skipped.map { member in
        seen.condition(of: member) == .serving
          ? "\(member.title) is left out: etcd can't defragment a learner"
          : "\(member.title) is left out, as it doesn't work now; if the alarm returns with it, run `fix nospace` again"
      }
      + (seen.voters.map { $0.count > 1 && $0.spare == 0 } == true
        ? ["no member can be spared, so the cluster pauses during each defragmentation"] : [])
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
    if let obstacle { throw refusal(obstacle.text, obstacle.remedy ?? "see `status`") }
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

  /// For a database that its current keys fill.
  package static func keysRemedy(_ contents: Contents?) -> String {
    let largest = contents?.largest.map { " (\($0))" } ?? "; `du` shows where"
    return "the keys themselves take the space\(largest). Delete some, which works during the alarm, and run "
      + "`fix nospace`; or restart the members with a larger --quota-backend-bytes"
  }
}
