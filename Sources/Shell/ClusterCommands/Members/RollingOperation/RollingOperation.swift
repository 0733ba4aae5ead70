import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// Acts on one member at a time without losing quorum. Rolling defragmentations, restarts and replacements use it.
///
/// 1. Print the plan and ask for confirmation.
/// 2. For each member, with the leader last: consult the diagnosis, check that the others keep quorum without it,
///    transfer leadership if necessary, act on the member, and wait until it has recovered.
/// 3. On the first failure or on Ctrl-C, report the progress and print the command that resumes the operation.
final class RollingOperation: Sendable {
  struct Plan {
    var steps: [String] = []
    var warnings: [String] = []
    var notes: [String] = []
    /// The members that the steps take out of service, one at a time.
    var membersToStop: [Member] = []
    var peerURLWarnings: [PeerURLWarning] = []
    /// An irreversible consequence, printed above the confirmation question.
    var irreversibleEffect: String?
    /// True if a standalone node has to grow into a cluster before the first step.
    var needsCluster = false
    /// Fields that a dry run reports in addition to the steps.
    var fields: Record = [:]
  }

  /// What to tell the user if the operation stops now.
  struct ResumePoint {
    /// The changes made so far; nil if there are none.
    var done: String?
    var command: ResumeCommand
  }

  private struct State {
    var client: ClusterClient
    /// The members whose failure stops the operation: those that worked at the start, and those already processed.
    var requiredMembers: [Member]
    /// The members already processed. They are preferred as the next leader, so that leadership moves only once.
    var processedIDs: Set<UInt64> = []
    var resumePoint: ResumePoint?
    var lastObservation: Observation
    /// The member that is being stopped or removed.
    var currentMemberID: UInt64?
    /// The probe of each restarted member from when it had recovered. If a member restarts again, the operation stops.
    var watchedProbes: [Probe] = []
    var reportedFindings: [Finding]  // The problems that the user has already been warned about.
  }

  static let dryRun = DryRun.described("print the planned steps without running them")
  static let timeout = Flag.duration(
    "wait-timeout", default: .seconds(600), "maximum time to wait for each member to become ready")
  /// Long enough for an election, and for a member that has just started to connect to all others.
  private static let settlingTime = Duration.seconds(20)
  /// How long a step is postponed for work that it would interrupt, such as a backup.
  private static let maxPostponement = Duration.seconds(60)

  let invocation: Invocation
  private let initialObservation: Observation
  private let state: Mutex<State>

  private var client: ClusterClient { state.withLock { $0.client } }
  var etcd: any Etcd { client.etcd }
  var lab: (any Lab)? { invocation.session.node.lab }  // Controls the nodes of an embedded cluster.
  var timeLimit: Duration { invocation.flags[Self.timeout] }
  var resumePoint: ResumePoint? {
    get { state.withLock { $0.resumePoint } }
    set { state.withLock { $0.resumePoint = newValue } }
  }

  private init(_ invocation: Invocation, _ client: ClusterClient, _ cluster: Observation) {
    self.invocation = invocation
    initialObservation = cluster
    state = Mutex(
      State(
        client: client, requiredMembers: cluster.members.filter(cluster.works), lastObservation: cluster,
        reportedFindings: Diagnosis(cluster).rollingWarnings))
  }

  // MARK: Running

  /// Prints the plan, and runs the steps unless this is a dry run or the user declines.
  static func run(
    _ plan: Plan, for invocation: Invocation, after cluster: Observation,
    steps: @escaping @Sendable (RollingOperation) async throws -> Void
  ) async throws {
    for (index, step) in plan.steps.enumerated() { invocation.console.writeErrorLine("\(index + 1). \(step)") }
    let findings = Diagnosis(cluster).rollingWarnings.map(\.text).filter { !plan.warnings.contains($0) }
    for warning in plan.warnings + findings { try invocation.warn(warning) }
    try invocation.warn(of: plan.peerURLWarnings)
    try invocation.informOfUnverifiedQuorum(without: plan.membersToStop, in: cluster)
    plan.notes.forEach(invocation.note)
    if invocation.flags[dryRun] {
      return invocation.report(plan.fields + ["steps": .texts(plan.steps)]) {}
    }
    var question = Question("Run these steps?")
    if let loss = plan.irreversibleEffect { question.facts = [invocation.console.fitted(loss.escapingControls)] }
    try await invocation.confirm(question, otherwise: "nothing was changed")
    invocation.console.flush()
    if plan.needsCluster { try await invocation.session.growIntoCluster(toBecome: 2) }
    try await invocation.cancellingOnSignal {
      let operation = RollingOperation(invocation, try await ClusterClient(for: invocation, after: cluster), cluster)
      var failure: (any Error)?
      do { try await steps(operation) } catch { failure = operation.addingNextSteps(to: error) }
      await operation.client.close()
      if let failure { throw failure }
    }
  }

  /// Adds the progress so far to the error, and either the command that resumes the operation or other advice.
  private func addingNextSteps(to error: any Error) -> any Error {
    let session = invocation.session
    var failure = ShellError(any: Task.isCancelled ? CancellationError() : error)
    let removed = state.withLock { $0.lastObservation.removedMembers(among: $0.requiredMembers) }
    if !removed.isEmpty {
      // The plan was made for other members, so the operation can't be resumed.
      let removal = "the member list no longer includes \(removed.titles)"
      failure.cause = failure.cause.map { "\($0); \(removal)" } ?? removal
      failure.remedy = """
        unless someone ran `member remove`, keep the removed members' data, and check whether a member was started \
        with --force-new-cluster; see `help incidents split brain`
        """
      failure.commands = []
    } else if let resumePoint {
      let firstStep = failure.remedy ?? "check the cluster with `health`"
      failure.remedy = "\(firstStep); then resume the operation"
      failure.commands.append(resumePoint.command.suggestion(after: invocation))
      for index in failure.commands.indices { failure.commands[index].endpoints = endpointsForResuming }
    } else {
      return error
    }
    if let done = resumePoint?.done {
      if session.mode == .script, session.settings.showsFrames {
        // With `:set frames on`, the machine-readable result has no field for the progress, so it goes into `cause`.
        failure = ShellError(any: invocation.failure(failure, leaving: done))
      } else {
        failure.footnote = "  done:   \(done)"
      }
    }
    // Outside scripts, the shell doesn't print the error of an interrupted command, so print it here.
    if Task.isCancelled, session.mode != .script { invocation.console.writeErrorLine("\n" + session.describe(failure)) }
    return failure
  }

  /// The endpoints for the resume command. Empty if the user's own endpoints suffice, because no others were discovered
  /// or because they reach a voter that stays up.
  private var endpointsForResuming: [String] {
    let state = state.withLock { $0 }
    if state.client.discovered.isEmpty { return [] }
    let hasUsableEndpoint = state.lastObservation.serving.contains { probe in
      guard let member = probe.member, !member.isLearner, member.id != state.currentMemberID else { return false }
      return state.client.given.contains(probe.endpoint)
    }
    return hasUsableEndpoint ? [] : state.client.etcd.endpoints
  }

  // MARK: One member at a time

  /// Runs `step` for each member. `step` must not return until the member has recovered.
  ///
  /// - Parameters:
  ///   - action: what `step` does to a member.
  ///   - acceptsPause: true if the cluster may be unavailable while a member is down.
  ///   - resumePoint: makes the resume point from the members that remain.
  func forEachMember(
    _ members: [Member], action: (Member) -> RollingStep, acceptsPause: Bool, resumePoint: ([Member]) -> ResumePoint?,
    step: (Member, Observation) async throws -> Void
  ) async throws {
    var remaining = members
    while !remaining.isEmpty {
      self.resumePoint = resumePoint(remaining)
      // The order is decided anew each time, because the leader may have changed.
      let member = await observe().inRollingOrder(remaining)[0]
      let cluster = try await prepare(for: action(member)) {
        $0.obstacle(toTakingDown: member, acceptsPause: acceptsPause)
      }
      try await step(member, cluster)
      remaining.removeAll { $0.id == member.id }
    }
  }

  // MARK: Before each step

  /// Waits until a step is safe. If the step's member is the leader, also transfers leadership.
  ///
  /// - Parameter obstacle: returns a reason why the cluster can't run without the member, or nil.
  @discardableResult
  func prepare(for step: RollingStep, unless obstacle: (Observation) -> String? = { _ in nil }) async throws
    -> Observation
  {
    state.withLock { $0.currentMemberID = step.member?.id }
    let start = ContinuousClock.now
    let gracePeriod = min(timeLimit, Self.settlingTime)
    var deadline = start + gracePeriod
    var progress = WaitProgress(on: invocation.console)
    while true {
      let cluster = try await examine(before: step)
      let diagnosis = Diagnosis(cluster)
      if let reason = try reasonToDelay(step, diagnosis, waited: .now - start) {
        deadline = .now + gracePeriod  // A delay has its own time limit, so the grace period starts again.
        try await progress.pause(showing: reason)
        continue
      }
      let processedIDs = state.withLock { $0.processedIDs }
      // Only the first member may be down before its step. A later failure may have been caused by the operation.
      let exempt = processedIDs.isEmpty ? step.member : nil
      let failures = describeFailures(in: cluster, except: exempt) { !cluster.works($0) }
      var reasonToWait: String
      if let problem = failures ?? obstacle(cluster) {
        reasonToWait = problem
      } else {
        try warnOfNewFindings(in: diagnosis)
        guard let member = step.member, cluster.leads(member), let leader = cluster.leader,
          let successor = cluster.nextLeader(after: member, preferring: processedIDs)
        else { return cluster }
        do throws(EtcdError) {
          _ = try await etcd.call(RPCs.moveLeader, .with { $0.targetID = successor.id }, at: leader.endpoint)
          invocation.console.writeErrorLine("transferred leadership from \(member.title) to \(successor.title)")
          // Loop to confirm the transfer. Allow extra time for this, in case the deadline is close.
          if .now < deadline + Self.settlingTime { continue }
          reasonToWait = "\(member.title) became the leader again after each leadership transfer"
        } catch {
          reasonToWait = "the leadership transfer to \(successor.title) failed: \(error.message)"
        }
      }
      if .now > deadline { throw Self.stopped(before: step.member, cause: reasonToWait) }
      try await progress.pause(showing: reasonToWait)
    }
  }

  private func examine(before step: RollingStep) async throws -> Observation {
    var cluster = await client.examiner.examineWithProcesses()
    // Check the links between followers only if one of them has to become the leader, because that takes seconds.
    if let member = step.member, cluster.leads(member) { cluster = await client.examiner.examineLinks(after: cluster) }
    try Task.checkCancellation()
    try checkWatchedMembers(in: remember(cluster))
    return cluster.withHashes(from: initialObservation)  // Hashing the data again would be expensive.
  }

  /// Returns why the step has to wait, or nil if it may run now. Throws if waiting any longer is pointless.
  private func reasonToDelay(_ step: RollingStep, _ diagnosis: Diagnosis, waited: Duration) throws(ShellError)
    -> String?
  {
    guard let hazard = diagnosis.hazard(before: step) else { return nil }
    switch hazard.response {
    case .postpone:
      return waited < min(timeLimit, Self.maxPostponement) ? hazard.finding.text : nil
    case .wait where waited < timeLimit:
      return hazard.finding.text
    case .wait, .refuse:
      var error = Self.stopped(before: step.member, cause: hazard.finding.text)
      error.remedy = hazard.finding.remedy
      throw error
    }
  }

  private func warnOfNewFindings(in diagnosis: Diagnosis) throws(ShellError) {
    let reported = state.withLock { $0.reportedFindings }
    let new = diagnosis.rollingWarnings.filter { finding in
      !reported.contains { $0.code == finding.code && $0.member == finding.member }
    }
    state.withLock { $0.reportedFindings += new }
    for finding in new { try invocation.warn(finding.text) }
  }

  // MARK: After each step

  /// Waits to see whether a restarted member stays up. If it restarts again, even later, the operation stops.
  ///
  /// - Parameter recovery: the observation in which the member was first seen to be back.
  func watch(_ member: Member, since recovery: Observation, for duration: Duration) async throws {
    let probe = recovery.probe(of: member)
    if let probe { state.withLock { $0.watchedProbes.append(probe) } }
    let end = ContinuousClock.now + duration
    let gracePeriod = min(timeLimit, Self.settlingTime)
    var lastUp = ContinuousClock.now
    try await wait(for: member, atMost: duration + gracePeriod * 2) { cluster in
      if cluster.isBack(member) {
        lastUp = .now
        return .now < end ? "checking that \(member.title) stays up for \(GoValue.text(duration)) (--watch-time)" : nil
      }
      let problem = "\(member.title) \(cluster.state(of: member))"
      // Without the process's start time, a crash can't be detected later, so treat any downtime as a crash.
      let mayHaveCrashed = probe?.startTime == nil && cluster.condition(of: member) == .down
      if mayHaveCrashed || .now - lastUp > gracePeriod { throw Self.lateFailure(of: member, cause: problem) }
      return problem
    }
  }

  /// Throws if a restarted member has a new serious problem, which further restarts might spread to the others.
  func checkForRegression(of member: Member, since earlier: Observation) async throws {
    let baseline = Diagnosis(earlier)
    func regression() async throws -> Finding? {
      let cluster = await client.examiner.examine()
      try Task.checkCancellation()
      return Diagnosis(remember(cluster)).regression(of: member, since: baseline)
    }
    // Check twice, because one failed probe of a member that has just started is not enough evidence.
    guard try await regression() != nil, let finding = try await regression() else { return }
    throw ShellError("\(member.title) has a new problem after its restart", cause: finding.text, remedy: finding.remedy)
  }

  private func checkWatchedMembers(in cluster: Observation) throws(ShellError) {
    for earlier in state.withLock({ $0.watchedProbes }) {
      guard let member = earlier.member, cluster.probe(of: member)?.isRestarted(since: earlier) == true else {
        continue
      }
      throw Self.lateFailure(of: member, cause: "\(member.title) has restarted again, so it may be crashing repeatedly")
    }
  }

  private static func lateFailure(of member: Member, cause: String) -> ShellError {
    ShellError(
      "\(member.title) did not stay up after its restart", cause: cause,
      remedy: "find the cause in the log of \(member.title), and correct it before you restart other members")
  }

  /// Records that a member has been processed. If it fails from now on, the operation stops.
  func markProcessed(_ member: Member) {
    state.withLock { state in
      state.requiredMembers.removeAll { $0.id == member.id }
      state.requiredMembers.append(member)
      state.processedIDs.insert(member.id)
      if state.currentMemberID == member.id { state.currentMemberID = nil }
    }
  }

  /// Adds a new member's endpoint to the client, unless the user has specified it. The endpoint can't belong to a copy
  /// of this cluster, because no copy contains the new member's ID, so it needs no further verification.
  func addEndpoint(of probe: Probe) async throws {
    guard !probe.isGiven else { return }
    let old = client
    let new = try old.adding(probe.endpoint)
    state.withLock { $0.client = new }
    await old.close()
  }

  /// Allows a member to go down without stopping the operation.
  func stopRequiring(_ member: Member) {
    state.withLock { state in state.requiredMembers.removeAll { $0.id == member.id } }
  }

  /// Waits until all required members work. Otherwise, a failure during the last step would go unnoticed.
  func waitForRequiredMembers() async throws {
    try await wait(atMost: min(timeLimit, Self.settlingTime)) { cluster in
      describeFailures(in: cluster, except: nil) { !cluster.works($0) }
    }
  }

  // MARK: Waiting

  func observe() async -> Observation { remember(await client.examiner.observe(.readOnly)) }

  private func remember(_ cluster: Observation) -> Observation {
    // Don't keep an observation made after Ctrl-C, when every request fails regardless of the members' health.
    if !Task.isCancelled { state.withLock { $0.lastObservation = cluster } }
    return cluster
  }

  /// Polls the cluster until a condition is met, and prints what it is waiting for.
  ///
  /// - Parameters:
  ///   - member: the member being processed. If there is one, the wait fails when any other member stays down.
  ///   - reasonToWait: returns nil when the condition is met.
  @discardableResult
  func wait(
    for member: Member? = nil, atMost limit: Duration? = nil, _ reasonToWait: (Observation) async throws -> String?
  ) async throws -> Observation {
    let start = ContinuousClock.now
    let limit = limit ?? timeLimit
    // Shorter than the limit, so that another member's failure is reported as such and not as a timeout.
    let gracePeriod = min(limit / 2, Self.settlingTime)
    var othersLastUp = start
    var progress = WaitProgress(on: invocation.console)
    while true {
      let cluster = await observe()
      try Task.checkCancellation()
      try checkWatchedMembers(in: cluster)
      guard let reason = try await reasonToWait(cluster) else { return cluster }
      var progressText = reason
      // Only members that are down count. In a cluster of two, the other member is expected to have no leader.
      let isDown = { (other: Member) in cluster.condition(of: other) == .down }
      if let member, let failures = describeFailures(in: cluster, except: member, hasFailed: isDown) {
        if .now - othersLastUp > gracePeriod {
          throw ShellError(
            "the operation stopped because another member failed", cause: failures)
        }
        progressText = "\(failures); do not stop any other member"
      } else {
        othersLastUp = .now
      }
      if .now - start > limit {
        throw ShellError(
          "timed out after \(GoValue.text(limit))", cause: reason)
      }
      try await progress.pause(showing: progressText)
    }
  }

  private func describeFailures(in cluster: Observation, except member: Member?, hasFailed: (Member) -> Bool) -> String?
  {
    let failed = state.withLock { $0.requiredMembers }.filter { $0.id != member?.id && hasFailed($0) }
    if failed.isEmpty { return nil }
    return failed.map { "\($0.title) \(cluster.state(of: $0))" }.joined(separator: ", ")
  }

  /// Makes a request with a timeout that is long enough for the server to process its entire database.
  static func withLongTimeout(_ call: () async throws(EtcdError) -> Void) async throws(EtcdError) {
    let timeout = max(CommandTimeout.current ?? .zero, SpaceRepair.timeout)
    try await CommandTimeout.$current.withValue(timeout) {
      await outcome(of: call)
    }.get()
  }

  /// Prints the result of a step.
  func report(_ sentence: String, _ fields: Record) {
    invocation.reportRow(sentence, fields)
    invocation.console.flush()
  }
}

extension [Member] {
  var titles: String { map(\.title).joined(separator: ", ") }
}
