import Diagnosis
import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let fixNoSpace = Command(
    "fix nospace", group: .maintenance, summary: "Makes room in a full database, and allows writes again",
    flags: [Confirmation.yes, RollingOperation.dryRun, MetricsURLs.flag],
    details: """
      When a database reaches its quota, etcd raises the alarm NOSPACE and refuses every write. The way out is to
      compact the history, defragment each member to return the free space to the disk, and disarm the alarm. The steps
      are shown first and then run; the prompt asks before it runs them. Also works before the alarm, from 80% of the
      quota on. If there is room again, as after a restart with a larger quota, it only disarms the alarm.

      Older values can no longer be read afterwards. Keys and their current values stay. So it first checks that the
      steps can work, and changes nothing otherwise. The leader comes last, and each member has to work again before
      the next one's turn. Exit status 0 means that writes work.
      """,
    examples: ["fix nospace"], effects: .administers
  ) { try await SpaceFix(invocation: $0).run() }
}

/// Carries out a ``SpaceRepair``.
private struct SpaceFix {
  private static let disarming = "disarm the alarm, to allow writes again"

  let invocation: Invocation
  private var etcd: any Etcd { invocation.etcd }
  private var console: Console { invocation.console }
  private var examiner: Examiner { invocation.examiner }

  func run() async throws {
    var seen = await examiner.examine()
    try Task.checkCancellation()
    guard seen.isShortOfSpace else { return try showNothingToFix(Diagnosis(seen)) }
    try SpaceRepair.checkSafety(Diagnosis(seen))
    try await RollingOperation.checkIsRoot(invocation, to: "defragment", at: seen.serving.first?.endpoint)
    if SpaceRepair.needsOnlyDisarming(seen) { return try await onlyDisarm(seen) }
    seen.contents = try? await Contents(of: etcd)
    let repair = try SpaceRepair(Diagnosis(seen))
    let objection = repair.defragmentation.members.compactMap(seen.objection(toStopping:)).first
    // During the alarm, writes fail already, so a pause is the lesser harm.
    if let objection, !seen.isRaised(.nospace), !seen.hasNoSpare {
      throw RollingOperation.refusal(to: "make room", because: objection, seen)
    }
    let pauses = objection != nil
    let defragmentation = RollingDefragmentation(repair.defragmentation, acceptsPause: pauses)
    var plan = RollingOperation.Plan(warnings: repair.warnings, fields: ["needed": .flag(true)])
    plan.steps = ["compact the history up to revision \(repair.revision)"] + defragmentation.steps(seen)
    if seen.isRaised(.nospace) { plan.steps.append(Self.disarming) }
    if pauses, seen.members.count > 1 { plan.warnings.append(RollingDefragmentation.pauseWarning) }
    let session = invocation.session
    plan.loss = session.withWriteLog { $0.journal.last(wholeLine: true) }?.revisionBefore.map {
      "this session's writes can then no longer be undone; save the keys from before the last one with "
        + "\(session.rescueLines(for: $0))"
    }
    try await RollingOperation.run(plan, for: invocation, after: seen) { [seen] walk in
      try await makeRoom(repair, defragmentation, on: walk)
      walk.standing = nil
      try await finish(after: seen, on: walk)
    }
  }

  private func onlyDisarm(_ seen: Observation) async throws {
    console.writeErrorLine("every database has room, so the history can stay")
    let plan = RollingOperation.Plan(steps: [Self.disarming], fields: ["needed": .flag(true)])
    try await RollingOperation.run(plan, for: invocation, after: seen) { try await finish(after: seen, on: $0) }
  }

  private func finish(after before: Observation, on walk: RollingOperation) async throws {
    var after = await examiner.look()
    after.contents = before.contents
    let (old, new) = (sizeText(before.largestDatabase), sizeText(after.largestDatabase))
    if let fullest = after.working.max(by: { $0.fullness ?? 0 < $1.fullness ?? 0 }), let fullness = fullest.fullness,
      fullness >= Limits.quotaFault
    {
      throw ShellError(
        "the database of \(fullest.name) still takes \(Int64(figure: fullness * 100))% of its quota",
        cause: "it had \(old) and has \(new) now"
          + (after.isRaised(.nospace) ? "; the alarm stays, as it would return" : ""),
        remedy: SpaceRepair.remedyAfterwards(after))
    }
    try await allowWrites(after, through: walk.etcd)
    invocation.announce("the database had \(old) and has \(new) now")
    var last = try await lookOnceDisarmed()
    last.contents = before.contents
    let diagnosis = Diagnosis(last)
    invocation.report(
      diagnosis.text,
      [
        "needed": .flag(true), "size_before": .size(before.largestDatabase), "size": .size(after.largestDatabase),
        "verdict": .text(diagnosis.verdict.rawValue),
      ])
  }

  /// "Nothing to fix" is a claim, too.
  private func showNothingToFix(_ diagnosis: Diagnosis) throws {
    guard diagnosis.observation.alarms != nil, !diagnosis.observation.serving.isEmpty else {
      let finding = diagnosis.findings.first
      throw ShellError("cannot tell whether a database is full", cause: finding?.text, remedy: finding?.remedy)
    }
    invocation.report("there is no alarm NOSPACE: nothing to fix", ["needed": .flag(false)])
    for sentence in diagnosis.omissions.sentences { console.writeErrorLine(sentence) }
  }

  private func makeRoom(_ repair: SpaceRepair, _ defragmentation: RollingDefragmentation, on walk: RollingOperation)
    async throws
  {
    // The question may have been open for long.
    let seen = await walk.look()
    try SpaceRepair.checkSafety(Diagnosis(seen))
    try await compact(to: repair.revision, at: seen.serving.first?.endpoint, on: walk)
    invocation.reportRow("compacted revision \(repair.revision)", ["compacted": .count(repair.revision)])
    try await defragmentation.run(on: walk, resumedBy: "fix nospace", after: "the history is compacted") {
      endpoint, seen in
      try SpaceRepair.checkSafety(Diagnosis(seen))
      // Each member deletes the old revisions at its own pace. A second compaction waits for that.
      try await compact(to: repair.revision, at: endpoint, on: walk)
    }
  }

  private func compact(to revision: Int64, at endpoint: String?, on walk: RollingOperation) async throws(EtcdError) {
    do throws(EtcdError) {
      try await walk.patiently { () async throws(EtcdError) in
        let request = CompactionRequest.with { ($0.revision, $0.physical) = (revision, true) }
        _ = try await walk.etcd.call(RPCs.compact, request, at: endpoint)
      }
    } catch {
      guard error.is(.compacted) else { throw error }
    }
  }

  private func allowWrites(_ seen: Observation, through etcd: any Etcd) async throws {
    // The command `alarm disarm` would also disarm a CORRUPT that was raised meanwhile.
    let alarms = try await etcd.alarm(.with { $0.action = .get }).alarms.filter { $0.alarm == .nospace }
    if !alarms.isEmpty {
      let disarmed = try await etcd.disarm(alarms)
      if invocation.audience == .person, invocation.format == .simple {
        invocation.announce("the alarm NOSPACE is disarmed")
      } else {
        try await invocation.show(.alarm(disarmed))
      }
    }
    // This put never happens, but the members check their quota for it all the same.
    let key = Data("health".utf8)
    let trial = TxnRequest.with {
      $0.compare = [.with { ($0.key, $0.target, $0.result, $0.version) = (key, .version, .less, 0) }]
      $0.success = [.with { $0.requestPut = .with { $0.key = key } }]
    }
    do throws(EtcdError) {
      _ = try await etcd.txn(trial)
    } catch {
      throw ShellError(
        "writes still fail: \(error.message)", cause: error.cause,
        remedy: error.is(.noSpace) ? SpaceRepair.remedyAfterwards(seen) : error.remedy)
    }
  }

  /// Some members learn a moment later that the alarm is gone.
  private func lookOnceDisarmed() async throws -> Observation {
    for _ in 0..<20 {
      let seen = await examiner.look()
      if !seen.isRaised(.nospace) { return seen }
      try await Task.sleep(for: .milliseconds(50))
    }
    throw ShellError("the alarm NOSPACE has returned", remedy: "`status` shows which member is still full")
  }
}

extension Observation {
  /// A member that is cut off or stalled was left out.
  fileprivate var working: [Probe] { reached.filter { condition(of: $0) == .serving } }
  fileprivate var largestDatabase: Int64 { working.compactMap(\.size).max() ?? 0 }
}
