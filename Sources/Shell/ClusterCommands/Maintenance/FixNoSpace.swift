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
    flags: [Confirmation.yes, DryRun.described("only show the steps"), MetricsURLs.flag],
    details: """
      When a database reaches its quota, etcd raises the alarm NOSPACE and refuses every write. The way out is to
      compact the history, defragment each member to return the free space to the disk, and disarm the alarm. The steps
      are shown first and then run; the prompt asks before it runs them. Also works before the alarm, from 80% of the
      quota on.

      Older values can no longer be read afterwards. Keys and their current values stay. So it first checks that the
      steps can work, and changes nothing otherwise. The leader comes last, and each member has to work again before
      the next one's turn. Exit status 0 means that writes work.
      """,
    examples: ["fix nospace"], effects: .administers
  ) { try await SpaceFix(invocation: $0).run() }
}

/// Carries out a ``SpaceRepair``.
private struct SpaceFix {
  let invocation: Invocation
  private var etcd: any Etcd { invocation.etcd }
  private var console: Console { invocation.console }
  private var examiner: Examiner { invocation.examiner }

  func run() async throws {
    var seen = await examiner.examine()
    try Task.checkCancellation()
    guard seen.isShortOfSpace else { return try showNothingToFix(Diagnosis(seen)) }
    try SpaceRepair.checkSafety(Diagnosis(seen))
    try await checkMayDefragment()
    seen.contents = try? await Contents(of: etcd)
    let plan = try SpaceRepair(Diagnosis(seen))
    showSteps(of: plan, disarms: seen.isRaised(.nospace))
    if invocation[DryRun.flag] { return invocation.report(["needed": .flag(true)]) {} }
    let session = invocation.session
    let loss = session.withWriteLog { $0.journal.last(wholeLine: true) }?.revisionBefore.map {
      "this session's writes can then no longer be undone; save the keys from before the last one with "
        + "\(session.rescueLines(for: $0)). "
    }
    try await invocation.confirm("\(loss ?? "")run these?")

    try await makeRoom(plan)
    let after = await examiner.look()
    let (old, new) = (sizeText(seen.largestDatabase), sizeText(after.largestDatabase))
    if let fullest = after.fullest, let fullness = fullest.fullness, fullness >= Limits.quotaFault {
      throw ShellError(
        "the database of \(fullest.name) still takes \(Int64(figure: fullness * 100))% of its quota",
        cause: "it had \(old) and has \(new) now"
          + (after.isRaised(.nospace) ? "; the alarm stays, as it would return" : ""),
        remedy: SpaceRepair.keysRemedy(seen.contents))
    }
    try await allowWrites()
    invocation.announce("the database had \(old) and has \(new) now")
    var last = try await lookOnceDisarmed()
    last.contents = seen.contents
    let diagnosis = Diagnosis(last)
    invocation.report(
      diagnosis.text,
      [
        "needed": .flag(true), "size_before": .size(seen.largestDatabase), "size": .size(after.largestDatabase),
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

  /// etcd lets any user compact, but only root defragment. A hash needs the same right, and one of the future costs nothing.
  private func checkMayDefragment() async throws {
    do throws(EtcdError) {
      _ = try await etcd.call(RPCs.hashKV, .with { $0.revision = .max })
    } catch {
      guard error.isDenial else { return }
      throw ShellError("cannot make room", cause: "only root may defragment", remedy: "give --user root")
    }
  }

  private func showSteps(of plan: SpaceRepair, disarms: Bool) {
    for warning in plan.warnings { console.writeErrorLine("warning: \(warning)") }
    console.writeErrorLine("compaction \(plan.revision) --physical \(SpaceRepair.timeoutFlag)  # drop old revisions")
    for member in plan.members {
      let place = invocation.session.node.isEmbedded ? "" : "--endpoints \(member.endpoint) "
      let role = member.isLeader == true && plan.members.count > 1 ? ", the leader" : ""
      console.writeErrorLine("defrag \(place)\(SpaceRepair.timeoutFlag)  # \(member.name)\(role)")
    }
    if disarms { console.writeErrorLine("alarm disarm  # allow writes again") }
  }

  private func makeRoom(_ plan: SpaceRepair) async throws {
    var waiting = plan.members
    var seen = await examiner.look(.routine)
    // The question may have been open for long.
    try SpaceRepair.checkSafety(Diagnosis(seen))
    try await compact(to: plan.revision, at: nil)
    invocation.reportRow("compacted revision \(plan.revision)", ["compacted": .count(plan.revision)])
    while !waiting.isEmpty {
      let member = waiting.remove(at: waiting.firstIndex { $0.member != seen.leader?.member } ?? 0)
      do throws(EtcdError) {
        // Each member deletes the old revisions at its own pace. A second compaction waits for that.
        try await compact(to: plan.revision, at: member.endpoint)
        try await patiently { () async throws(EtcdError) in
          _ = try await etcd.defragment(DefragmentRequest(), at: member.endpoint)
        }
        invocation.reportRow(
          "Finished defragmenting etcd member[\(member.endpoint)]", ["endpoint": .text(member.endpoint)])
        console.flush()
        seen = try await lookOnceWorking(plan.members)
      } catch {
        throw ShellError(
          "stopped at \(member.name): \(error.message)", cause: error.cause,
          remedy: "the history is compacted; see `status` and that member's log, then run `fix nospace` again")
      }
    }
  }

  private func compact(to revision: Int64, at endpoint: String?) async throws(EtcdError) {
    do throws(EtcdError) {
      try await patiently { () async throws(EtcdError) in
        _ = try await etcd.call(RPCs.compact, .with { ($0.revision, $0.physical) = (revision, true) }, at: endpoint)
      }
    } catch {
      guard error.is(.compacted) else { throw error }
    }
  }

  private func patiently(_ call: () async throws(EtcdError) -> Void) async throws(EtcdError) {
    try await CommandTimeout.$current.withValue(SpaceRepair.timeout) {
      await outcome(of: call)
    }.get()
  }

  /// Waits until all these members serve reads again, so that the next pause costs no quorum.
  private func lookOnceWorking(_ members: [Probe]) async throws(EtcdError) -> Observation {
    let deadline = ContinuousClock.now + .seconds(60)
    while true {
      let seen = await examiner.look(.routine)
      guard let idle = members.compactMap(\.member).first(where: { seen.condition(of: $0) != .serving }) else {
        try SpaceRepair.checkSafety(Diagnosis(seen))
        return seen
      }
      if .now > deadline { throw EtcdError(.unavailable, "\(idle.title) has not served a read for a minute") }
      guard (try? await Task.sleep(for: .milliseconds(200))) != nil else { throw .cancelled }
    }
  }

  private func allowWrites() async throws {
    // The command `alarm disarm` would also disarm a CORRUPT that was raised meanwhile.
    let alarms = try await etcd.alarm(.with { $0.action = .get }).alarms.filter { $0.alarm == .nospace }
    if !alarms.isEmpty { try await invocation.show(.alarm(try await etcd.disarm(alarms))) }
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
        remedy: error.is(.noSpace) ? SpaceRepair.keysRemedy(nil) : error.remedy)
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
  fileprivate var largestDatabase: Int64 { reached.compactMap(\.size).max() ?? 0 }
}
