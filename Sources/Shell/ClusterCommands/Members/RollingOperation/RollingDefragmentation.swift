import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Defragments the members on a ``RollingOperation``, for `defrag --rolling` and `fix nospace`.
struct RollingDefragmentation {
  static let pauseWarning =
    "the cluster needs every member for quorum, so it will be unavailable during each defragmentation"

  private let plan: DefragmentationPlan
  /// True if the cluster may be unavailable while a member is being defragmented.
  private let acceptsPause: Bool

  init(_ plan: DefragmentationPlan, acceptsPause: Bool) {
    self.plan = plan
    self.acceptsPause = acceptsPause
  }

  static func run(for invocation: Invocation) async throws {
    let cluster = try await RollingOperation.preflight(for: invocation, to: "defragment")
    try RollingOperation.checkNoAdditionIsPending(to: "defragment", cluster)
    let plan = DefragmentationPlan(cluster)
    if plan.members.isEmpty {
      throw RollingOperation.refusal(to: "defragment", because: "no member is serving reads", cluster)
    }
    for member in plan.members {
      guard let obstacle = cluster.obstacle(toTakingDown: member, acceptsPause: cluster.needsEveryVoter) else {
        continue
      }
      throw RollingOperation.refusal(to: "defragment", because: obstacle, cluster)
    }
    let defragmentation = RollingDefragmentation(plan, acceptsPause: cluster.needsEveryVoter)
    var operationPlan = RollingOperation.Plan(
      steps: defragmentation.steps(cluster), warnings: plan.warnings, membersToStop: plan.members)
    if cluster.needsEveryVoter, !invocation.session.node.isEmbedded { operationPlan.warnings.append(pauseWarning) }
    try await RollingOperation.run(operationPlan, for: invocation, after: cluster) { operation in
      try await defragmentation.run(on: operation, resumedBy: ResumeCommand(command: .defrag, flags: ["--rolling"]))
      if !plan.skippedMembers.isEmpty { invocation.announce("not defragmented: \(plan.skippedMembers.titles)") }
    }
    try checkIsComplete(plan, cluster)
  }

  /// Throws if a voting member was skipped. Learners don't count, because etcd can't defragment them.
  private static func checkIsComplete(_ plan: DefragmentationPlan, _ cluster: Observation) throws(ShellError) {
    let missed = plan.skippedMembers.filter { !$0.isLearner }
    if missed.isEmpty { return }
    let isAnyUnreachable = missed.contains { [.unreachable, .unknown].contains(cluster.condition(of: $0)) }
    throw ShellError(
      "\(missed.count) of \(cluster.members.count) members can't be defragmented",
      cause: missed.map { "\($0.title) \(cluster.state(of: $0))" }.joined(separator: "; "),
      remedy: isAnyUnreachable
        ? RollingOperation.remedyForUnreachableMembers : RollingOperation.remedyForUnhealthyCluster)
  }

  func steps(_ cluster: Observation) -> [String] {
    var steps: [String] = []
    for member in plan.members {
      var text = "defragment \(member.title)"
      if let size = cluster.probe(of: member)?.size { text += " (\(sizeText(size)))" }
      steps.append(cluster.step(text, afterLeadershipTransferFrom: member))
    }
    for member in plan.probablyDefragmented {
      steps.append(
        "skip \(member.title), unless its database is larger than those of the defragmented members")
    }
    return steps
  }

  /// Defragments the planned members one at a time, and then any member that seemed compact but proves to be larger.
  ///
  /// - Parameters:
  ///   - command: the command that resumes the operation.
  ///   - earlier: describes the steps that the caller has already completed.
  ///   - prepare: runs before each member's defragmentation, with its endpoint.
  func run(
    on operation: RollingOperation, resumedBy command: ResumeCommand, after earlier: String? = nil,
    prepare: (String, Observation) async throws -> Void = { _, _ in }
  ) async throws {
    var done: [Member] = []
    var defragmentedSize: Int64 = 0
    func resumePoint(_ note: String? = nil) -> RollingOperation.ResumePoint {
      var parts: [String] = []
      if let earlier { parts.append(earlier) }
      if !done.isEmpty { parts.append("defragmented \(done.titles)") }
      if let note { parts.append(note) }
      return RollingOperation.ResumePoint(done: parts.isEmpty ? nil : parts.joined(separator: "; "), command: command)
    }
    func step(_ member: Member, _ cluster: Observation) async throws {
      guard let before = cluster.probe(of: member), cluster.works(member) else {
        throw RollingOperation.stopped(before: member, cause: "\(member.title) \(cluster.state(of: member))")
      }
      try await prepare(before.endpoint, cluster)
      operation.invocation.console.writeErrorLine("defragmenting \(member.title)")
      do throws(EtcdError) {
        try await RollingOperation.withLongTimeout { () async throws(EtcdError) in
          _ = try await operation.etcd.defragment(DefragmentRequest(), at: before.endpoint)
        }
      } catch {
        if Task.isCancelled {
          operation.resumePoint = resumePoint(
            "began defragmenting \(member.title), which will respond again when it finishes")
        }
        throw Self.failure(error, of: before, memberArgument: cluster.commandArgument(for: member))
      }
      done.append(member)
      operation.resumePoint = resumePoint()
      let recovered = try await operation.wait(for: member) {
        $0.isBack(member) ? nil : "\(member.title) \($0.state(of: member))"
      }
      operation.markProcessed(member)
      defragmentedSize = recovered.probe(of: member)?.size ?? 0
      Self.report(member, before: before, size: defragmentedSize, on: operation)
    }
    try await operation.forEachMember(
      plan.members, action: RollingStep.defragment, acceptsPause: acceptsPause, resumePoint: { _ in resumePoint() },
      step: step)

    // Some members seemed to be defragmented already. Verify this against the size of a freshly defragmented member.
    let cluster = await operation.observe()
    let larger = plan.probablyDefragmented.filter {
      !DefragmentationPlan.isRoughlyAsSmall(cluster.probe(of: $0)?.size ?? .max, as: defragmentedSize)
    }
    for member in plan.probablyDefragmented where !larger.contains(member) {
      operation.invocation.announce("skipped \(member.title), which does not need defragmentation")
    }
    try await operation.forEachMember(
      larger, action: RollingStep.defragment, acceptsPause: acceptsPause, resumePoint: { _ in resumePoint() },
      step: step)
    try await operation.waitForRequiredMembers()
  }

  private static func report(_ member: Member, before: Probe, size: Int64, on operation: RollingOperation) {
    var sentence = "Finished defragmenting etcd member[\(before.endpoint)]"  // As etcdctl says it.
    if operation.invocation.personReadsResults {
      sentence = "defragmented \(member.title)"
      if let oldSize = before.size { sentence += " from \(sizeText(oldSize)) to \(sizeText(size))" }
    }
    operation.report(
      sentence,
      [
        "endpoint": .text(before.endpoint), "name": .text(member.title),
        "size_before": before.size.map { .size($0) } ?? .nothing, "size": .size(size),
      ])
  }

  private static func failure(_ error: EtcdError, of probe: Probe, memberArgument: String) -> ShellError {
    let message = "\(probe.name) could not be defragmented: \(error.message)"
    if error.isLoginTimeout { return ShellError(message, cause: error.cause, remedy: error.remedy) }
    if error.isTimeoutAfterDelivery {
      return ShellError(
        message, cause: EndpointDefragmentation.timeoutCause(at: probe.name),
        remedy: "check the member's log, and wait until it responds")
    }
    let remedy = "check the member's log, and make sure that its disk has space for a second copy of the database"
    guard let version = probe.version, DefragmentationPlan.panicsAfterFailure(version) else {
      return ShellError(message, cause: error.cause, remedy: remedy)
    }
    return ShellError(
      message,
      cause: "etcd \(version) can crash on the next write after a failed defragmentation, so it needs a restart",
      remedy: "\(remedy); restart the member", run: ["member restart \(memberArgument)"])
  }
}
