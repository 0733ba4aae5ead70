import Diagnosis
import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let fixNoSpace = Command(
    "fix nospace", group: .maintenance, summary: "Frees space in a full database so that writes work again",
    flags: [Confirmation.yes, RollingOperation.dryRun, MetricsURLs.flag],
    details: """
      When a database reaches its quota, etcd raises the NOSPACE alarm and rejects writes. This command recovers the
      cluster: it compacts the history, defragments each member, and disarms the alarm. It prints the steps first, and
      asks for confirmation at the interactive prompt. Exit status 0 means that the cluster accepts writes.

      Compaction permanently discards old revisions; current keys and values are not affected. etch first checks that
      the recovery can succeed, and makes no changes if it cannot. Members are defragmented one at a time, with the
      leader last.

      You can also run this command before the alarm is raised, once a database reaches 80% of its quota. If the
      databases already have enough space, for example because you increased the quota, the command only disarms the
      alarm.

      The command also compacts the history of an etch node that has reached 80% of its memory limit. Such a node
      raises no alarm.
      """,
    examples: ["fix nospace"], effects: [.administers, .maintains]
  ) { try await SpaceFix(invocation: $0).run() }
}

/// Implements `fix nospace`: compacts, defragments and disarms the alarm, as planned by ``SpaceRepair``.
private struct SpaceFix {
  private static let disarming = "disarm the NOSPACE alarm to allow writes again"

  let invocation: Invocation
  private var etcd: any Etcd { invocation.etcd }
  private var console: Console { invocation.console }
  private var examiner: Examiner { invocation.examiner }

  func run() async throws {
    invocation.session.isFreeingSpace = true
    defer { invocation.session.isFreeingSpace = false }
    var cluster = await examiner.examine()
    try Task.checkCancellation()
    guard cluster.isShortOfSpace || cluster.isShortOfMemory else { return try showNothingToFix(Diagnosis(cluster)) }
    try SpaceRepair.checkSafety(Diagnosis(cluster))
    try await RollingOperation.checkIsRoot(invocation, to: "defragment", at: cluster.serving.first?.endpoint)
    if SpaceRepair.needsOnlyDisarming(cluster) { return try await onlyDisarm(cluster) }
    cluster.contents = try? await Contents(of: etcd)
    let repair = try SpaceRepair(Diagnosis(cluster))
    // The first reason why writes might fail while one of the members is being defragmented.
    let objection = repair.defragmentation.members.compactMap(cluster.objection(toStopping:)).first
    // Refuse to interrupt the quorum, unless the alarm already blocks writes or the cluster is too small to avoid it.
    if let objection, !cluster.isRaised(.nospace), !cluster.needsEveryVoter {
      var refusal = RollingOperation.refusal(to: "make room", because: objection, cluster)
      refusal.message = "cannot safely free database space now"
      throw refusal
    }
    let interruptsQuorum = objection != nil
    let defragmentation = RollingDefragmentation(repair.defragmentation, acceptsPause: interruptsQuorum)
    var plan = RollingOperation.Plan(warnings: repair.warnings, fields: ["needed": .flag(true)])
    plan.steps = ["compact the history up to revision \(repair.revision)"] + defragmentation.steps(cluster)
    if cluster.isRaised(.nospace) { plan.steps.append(Self.disarming) }
    if interruptsQuorum, cluster.members.count > 1 { plan.warnings.append(RollingDefragmentation.pauseWarning) }
    plan.membersToStop = repair.defragmentation.members
    plan.irreversibleEffect = undoWarning
    try await RollingOperation.run(plan, for: invocation, after: cluster) { [cluster] operation in
      try await reclaimSpace(repair, defragmentation, on: operation)
      operation.resumePoint = nil  // The rolling part is done, so a later error must not suggest resuming it.
      try await finish(from: cluster, on: operation)
    }
  }

  /// A warning that the compaction will prevent undoing the last write, or nil if `undo` is not affected.
  private var undoWarning: String? {
    let session = invocation.session
    let lastWrite = session.withWriteLog { $0.journal.last(wholeLine: true) }
    guard let lastWrite, lastWrite.needsHistory, let revision = lastWrite.revisionBefore else { return nil }
    let commands = session.rescueCommands(for: revision).map { "  " + session.formatted($0) }
    return """
      After compaction, your last write can no longer be undone. To save the keys as they were before that \
      write, answer no and export them first.
      \(commands.joined(separator: "\n"))
      """
  }

  private func onlyDisarm(_ cluster: Observation) async throws {
    console.writeErrorLine("every database is below its quota, so no compaction is needed")
    let plan = RollingOperation.Plan(steps: [Self.disarming], fields: ["needed": .flag(true)])
    try await RollingOperation.run(plan, for: invocation, after: cluster) { try await finish(from: cluster, on: $0) }
  }

  /// Checks that enough space is free, disarms the alarm, tests a write, and reports the result.
  private func finish(from before: Observation, on operation: RollingOperation) async throws {
    var after = await examiner.observe()
    after.contents = before.contents
    let oldSize = sizeText(before.largestDatabaseSize)
    let newSize = sizeText(after.largestDatabaseSize)
    let sizeChange = "the database size was \(oldSize) and is now \(newSize)"
    if let fullest = after.fullest, let quotaUsage = fullest.quotaUsage, quotaUsage >= Limits.quotaCritical {
      let percent = Int64(saturating: quotaUsage * 100)
      var cause = sizeChange
      if after.isRaised(.nospace) { cause += "; the alarm was not disarmed, because etcd would raise it again" }
      throw ShellError(
        "the database of \(fullest.name) still uses \(percent)% of its quota",
        cause: cause, remedy: SpaceRepair.remedyIfStillFull(after))
    }
    if let full = after.memberWithFullMemory {
      throw ShellError(
        "the memory of \(full.name) is still full", cause: "the history is gone, so current keys or leases fill it",
        remedy: SpaceRepair.memoryRemedy)
    }
    try await disarm(through: operation.etcd)
    try await checkWritesWork(after, through: operation.etcd)
    invocation.announce(sizeChange)
    if let advice = before.compactionAdvice, !invocation.session.node.isEmbedded {
      invocation.inform("note: \(advice)")
    }
    var disarmed = try await observeUntilDisarmed()
    disarmed.contents = before.contents
    let diagnosis = Diagnosis(disarmed)
    invocation.report(
      diagnosis.text(withEndpoints: false, formatter: invocation.session.formatted),
      [
        "needed": .flag(true), "size_before": .size(before.largestDatabaseSize),
        "size": .size(after.largestDatabaseSize),
        "verdict": .text(diagnosis.verdict.rawValue),
      ])
  }

  /// Reports that there is nothing to fix, but only if the alarms could actually be checked.
  private func showNothingToFix(_ diagnosis: Diagnosis) throws {
    guard diagnosis.observation.alarms != nil, !diagnosis.observation.serving.isEmpty else {
      let finding = diagnosis.findings.first
      throw ShellError(
        "cannot tell whether a database is full", cause: finding?.text, remedy: finding?.remedy,
        run: finding?.commands ?? [])
    }
    let result = "the NOSPACE alarm is not active, so there is nothing to fix"
    invocation.report(result, ["needed": .flag(false)])
    for sentence in diagnosis.omissions.sentences { console.writeErrorLine(sentence) }
  }

  private func reclaimSpace(
    _ repair: SpaceRepair, _ defragmentation: RollingDefragmentation, on operation: RollingOperation
  ) async throws {
    // Check again, because the cluster may have changed while the user was being asked for confirmation.
    let cluster = try await operation.prepare(for: .compact)
    try SpaceRepair.checkSafety(Diagnosis(cluster))
    try await compact(to: repair.revision, at: cluster.serving.first?.endpoint, on: operation)
    invocation.reportRow("compacted revision \(repair.revision)", ["compacted": .count(repair.revision)])
    let command = ResumeCommand(command: .fixNoSpace)
    try await defragmentation.run(on: operation, resumedBy: command, after: "compacted the history") {
      endpoint, cluster in
      try SpaceRepair.checkSafety(Diagnosis(cluster))
      // Before defragmenting a member, repeat the compaction there, to wait until it has deleted the old revisions.
      try await compact(to: repair.revision, at: endpoint, on: operation)
    }
  }

  private func compact(to revision: Int64, at endpoint: String?, on operation: RollingOperation) async throws(EtcdError)
  {
    do throws(EtcdError) {
      try await RollingOperation.withLongTimeout { () async throws(EtcdError) in
        let request = CompactionRequest.with {
          $0.revision = revision
          $0.physical = true
        }
        _ = try await operation.etcd.call(RPCs.compact, request, at: endpoint)
      }
    } catch {
      guard error.is(.compacted) else { throw error }
    }
  }

  private func disarm(through etcd: any Etcd) async throws {
    // Disarm only NOSPACE, because a CORRUPT alarm may have been raised in the meantime.
    let alarms = try await etcd.alarm(.with { $0.action = .get }).alarms.filter { $0.alarm == .nospace }
    if alarms.isEmpty { return }
    try await invocation.show(.alarm(try await etcd.disarm(alarms)), saying: "disarmed the NOSPACE alarm")
  }

  private func checkWritesWork(_ cluster: Observation, through etcd: any Etcd) async throws {
    // Test with a put that never runs, because no key has a negative version. etcd still checks it against the quota.
    let key = Data("health".utf8)
    let trial = TxnRequest.with {
      $0.compare = [
        .with {
          $0.key = key
          $0.target = .version
          $0.result = .less
          $0.version = 0
        }
      ]
      $0.success = [.with { $0.requestPut = .with { $0.key = key } }]
    }
    do throws(EtcdError) {
      _ = try await etcd.txn(trial)
    } catch {
      var error = error
      if error.is(.noSpace) { error = error.explained(remedy: SpaceRepair.remedyIfStillFull(cluster)) }
      throw ShellError(
        "writes still fail: \(error.message)", cause: error.cause, remedy: error.remedy, run: error.commands)
    }
  }

  /// Polls the cluster until no member reports the alarm, because some members apply the change later than others.
  private func observeUntilDisarmed() async throws -> Observation {
    let maxAttempts = 20
    for _ in 0..<maxAttempts {
      let cluster = await examiner.observe()
      if !cluster.isRaised(.nospace) { return cluster }
      try await Task.sleep(for: .milliseconds(50))
    }
    throw ShellError(
      "the NOSPACE alarm was raised again",
      remedy: "use `status` to find out which member's database is still full")
  }
}

extension Observation {
  /// The serving members. Partitioned and stalled members are excluded, because they were not defragmented.
  fileprivate var working: [Probe] { reached.filter { condition(of: $0) == .serving } }
  fileprivate var fullest: Probe? { working.max { ($0.quotaUsage ?? 0) < ($1.quotaUsage ?? 0) } }
  fileprivate var largestDatabaseSize: Int64 { working.compactMap(\.size).max() ?? 0 }
}
