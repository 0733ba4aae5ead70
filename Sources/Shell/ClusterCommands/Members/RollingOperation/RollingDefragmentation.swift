import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Defragments the members on a ``RollingOperation``, for `defrag --rolling` and `fix nospace`.
struct RollingDefragmentation {
  static let pauseWarning = "no member can be spared, so the cluster pauses during each defragmentation"

  private let plan: DefragmentationPlan
  private let acceptsPause: Bool

  init(_ plan: DefragmentationPlan, acceptsPause: Bool) { (self.plan, self.acceptsPause) = (plan, acceptsPause) }

  static func run(for invocation: Invocation) async throws {
    let seen = try await RollingOperation.survey(for: invocation, to: "defragment")
    try RollingOperation.checkNoAdditionIsOpen(to: "defragment", seen)
    let plan = DefragmentationPlan(seen)
    let obstacle =
      plan.members.isEmpty
      ? "no member serves reads"
      : plan.members.lazy.compactMap { seen.obstacle(toTurnOf: $0, acceptsPause: seen.hasNoSpare) }.first
    if let obstacle { throw RollingOperation.refusal(to: "defragment", because: obstacle, seen) }
    let defragmentation = RollingDefragmentation(plan, acceptsPause: seen.hasNoSpare)
    let pauses = seen.hasNoSpare && !invocation.session.node.isEmbedded
    let shown = RollingOperation.Plan(
      steps: defragmentation.steps(seen), warnings: plan.warnings + (pauses ? [pauseWarning] : []))
    try await RollingOperation.run(shown, for: invocation, after: seen) { walk in
      try await defragmentation.run(on: walk, resumedBy: "defrag --rolling")
      if !plan.leftOut.isEmpty { invocation.announce("not defragmented: \(plan.leftOut.titles)") }
    }
    try checkIsComplete(plan, seen)
  }

  /// Status 0 says that every member is defragmented, except for learners, which etcd can't defragment.
  private static func checkIsComplete(_ plan: DefragmentationPlan, _ seen: Observation) throws(ShellError) {
    let missed = plan.leftOut.filter { !$0.isLearner }
    if missed.isEmpty { return }
    let isAnyHidden = missed.contains { [.unreachable, .unknown].contains(seen.condition(of: $0)) }
    throw ShellError(
      "\(missed.count) of \(seen.members.count) members can't be defragmented",
      cause: missed.map { "\($0.title) \(seen.state(of: $0))" }.joined(separator: "; "),
      remedy: isAnyHidden
        ? "`status` shows why; give an address for each member with --endpoints, or run this where their client URLs work"
        : "see `status`, and run this again when every member works")
  }

  func steps(_ seen: Observation) -> [String] {
    plan.members.map { member in
      let size = seen.probe(of: member)?.size.map { " (\(sizeText($0)))" } ?? ""
      return RollingOperation.handover(from: member, seen) + "defragment \(member.title)\(size)"
    } + plan.seemDone.map { "leave \($0.title) as it is, if it is then as small as the others" }
  }

  /// - Parameters:
  ///   - line: the command that goes on after a stop.
  ///   - earlier: the steps that were taken before.
  ///   - prepare: runs before each member's defragmentation, with its endpoint.
  func run(
    on walk: RollingOperation, resumedBy line: String, after earlier: String? = nil,
    prepare: (String, Observation) async throws -> Void = { _, _ in }
  ) async throws {
    var done: [Member] = []
    var size: Int64 = 0
    func standing(_ note: String? = nil) -> RollingOperation.ResumePoint {
      let parts = [earlier, done.isEmpty ? nil : "defragmented: \(done.titles)", note].compactMap(\.self)
      return RollingOperation.ResumePoint(done: parts.isEmpty ? nil : parts.joined(separator: "; "), line: line)
    }
    func step(_ member: Member, _ seen: Observation) async throws {
      guard let before = seen.probe(of: member), seen.works(member) else {
        throw ShellError("stopped before \(member.title)", cause: "it \(seen.state(of: member))")
      }
      try await prepare(before.endpoint, seen)
      walk.invocation.console.writeErrorLine("defragmenting \(member.title)")
      do throws(EtcdError) {
        try await walk.patiently { () async throws(EtcdError) in
          _ = try await walk.etcd.defragment(DefragmentRequest(), at: before.endpoint)
        }
      } catch {
        if Task.isCancelled { walk.standing = standing("\(member.title) finishes by itself, and answers again then") }
        throw Self.failure(error, of: before, word: seen.word(for: member))
      }
      done.append(member)
      walk.standing = standing()
      let back = try await walk.wait(for: member) {
        $0.isBack(member) ? nil : "\(member.title) \($0.state(of: member))"
      }
      walk.rely(on: member)
      size = back.probe(of: member)?.size ?? 0
      let sizes = before.size.map { ": \(sizeText($0)) became \(sizeText(size))" } ?? ""
      let sentence = "Finished defragmenting etcd member[\(before.endpoint)]"
      walk.report(
        walk.invocation.audience == .person ? "\(member.title) is defragmented\(sizes)" : sentence,
        [
          "endpoint": .text(before.endpoint), "name": .text(member.title),
          "size_before": before.size.map { .size($0) } ?? .nothing, "size": .size(size),
        ])
    }
    try await walk.visit(plan.members, acceptsPause: acceptsPause, standing: { _ in standing() }, step: step)
    let seen = await walk.look()
    let larger = plan.seemDone.filter { !DefragmentationPlan.isAsSmall(seen.probe(of: $0)?.size ?? .max, as: size) }
    for member in plan.seemDone where !larger.contains(member) {
      walk.invocation.announce("\(member.title) is as small already")
    }
    try await walk.visit(larger, acceptsPause: acceptsPause, standing: { _ in standing() }, step: step)
    try await walk.checkAllWork()
  }

  private static func failure(_ error: EtcdError, of probe: Probe, word: String) -> ShellError {
    let message = "\(probe.name) could not be defragmented: \(error.message)"
    let room = "see its log, and whether its disk has room for a copy of its data"
    guard let version = probe.version, DefragmentationPlan.panicsAfterFailure(version), error.code != .deadlineExceeded
    else { return ShellError(message, cause: error.cause, remedy: room) }
    return ShellError(
      message, cause: "after this, etcd \(version) can panic at its next write, so defragment no other member now",
      remedy: "\(room), and restart it with `member restart \(word)`")
  }
}
