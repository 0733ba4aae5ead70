import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Takes a command's planned writes (a ``ChangeSet``) through the stages that all commands share: dry run,
/// confirmation, writing with a progress bar, and a report if the writes stop halfway.
struct Plan: Sendable {
  /// The flags of every command that writes many keys.
  static let flags = Flag.list(DryRun.flag, Confirmation.yes)
  /// The same flags for a command that only deletes keys.
  static let deletionFlags = Flag.list(
    DryRun.described("list the keys that would be deleted, without deleting them"), Confirmation.yes)

  enum Mode {
    /// Lists the changes, and writes nothing.
    case dryRun
    /// Shows the changes, and writes them after a yes.
    case confirmed
    /// Writes without a question, as in a script or with `--yes`.
    case direct
  }

  /// The changes that were made, and the revision of the last write.
  struct Outcome {
    var summary: ChangeSet.Summary
    var revision: Int64?
    /// False if the keys were written without checking whether they existed.
    var areOverwritesKnown = true

    var fields: Record {
      [
        "created": areOverwritesKnown ? .count(summary[.create].count) : .nothing,
        "overwritten": areOverwritesKnown ? .count(summary[.overwrite].count) : .nothing,
        "deleted": .count(summary[.delete].count), "revision": revision.map { .count($0) } ?? .nothing,
        "skipped": summary.skippedKeys.isEmpty ? .nothing : .keys(summary.skippedKeys),
      ]
    }
  }

  let invocation: Invocation
  /// False if the command line names each affected key.
  var needsConfirmation = true
  /// Overrides how a dry run prints each change.
  var show: (@Sendable (KeyChange) -> Void)?
  /// Adds to the question before it is asked.
  var amend: (@Sendable (inout Question) -> Void)?

  var mode: Mode {
    if isDryRun { return .dryRun }
    // A full-screen view such as `browse` asks before every change.
    if Question.askInView != nil { return .confirmed }
    if invocation.session.stagedOverlay != nil { return .direct }  // `each` asks once, for all its items.
    return needsConfirmation && invocation.asksForConfirmation ? .confirmed : .direct
  }

  var isDryRun: Bool { invocation.flags[DryRun.flag] }

  /// True if the user sees the changes first. The change set must then include each key's old state, and be repeatable.
  var isPreviewed: Bool { mode != .direct }

  /// The revision to compute the changes from: a fixed one for a preview, otherwise 0, which means the latest.
  func baseRevision() async throws(EtcdError) -> Int64 { isPreviewed ? try await invocation.etcd.currentRevision() : 0 }

  /// Lists, confirms or writes the changes, depending on ``mode``. Returns nil after a dry run.
  /// - Parameter done: the action in the past tense, such as `moved`.
  func carryOut(_ changes: ChangeSet, as done: String, afterConfirmation: () async throws -> Void = {}) async throws
    -> Outcome?
  {
    let changes = invocation.checkingExclusions(of: changes)
    switch mode {
    case .dryRun:
      try await showDryRun(of: changes)
      return nil
    case .direct:
      return try await write(changes, as: done)
    case .confirmed:
      let survey = try await survey(changes)
      try await confirm(survey)
      try await afterConfirmation()
      return try await write(survey.changes, as: done, total: survey.summary.stepCount)
    }
  }

  // MARK: The dry run

  /// A client that answers writes as the cluster would, without sending them.
  var dryRunEtcd: any Etcd { OverlayEtcd(invocation.etcd, user: invocation.session.node.user, isAtomic: false) }

  func showDryRun(of changes: ChangeSet) async throws {
    let outcome = try await list(changes)
    // Print the totals only for json. Scripts that read ndjson treat each line as a key.
    if invocation.format == .json { invocation.report(outcome.fields + ["dry run": .flag(true)]) {} }
    invocation.hint("this would \(outcome.summary.text)")
  }

  func list(_ changes: ChangeSet) async throws -> Outcome {
    let differences = Differences(invocation)
    var owners = OwnerCheck()  // Finds Kubernetes objects whose owners are gone.
    let summary = try await changes.walk { step in
      step.changes.forEach(show ?? differences.showKey)
      owners.add(step)
    }
    await owners.report(for: invocation)
    showRemarks(of: summary)
    return Outcome(summary: summary)
  }

  /// Names the keys that have lost their lease or were skipped.
  func showRemarks(of summary: ChangeSet.Summary) {
    let verb = isDryRun || invocation.session.stagedOverlay != nil ? "would be" : "were"
    name(
      summary.withoutLease,
      after: "these keys \(verb) written without a lease, because their lease expired or was revoked")
    showSkippedKeys(of: summary)
  }

  func showSkippedKeys(of summary: ChangeSet.Summary) {
    name(summary.leftOut, after: "skipped")
    name(summary.leftWithLease, after: "skipped \(keyCount(summary.leftWithLease.count)) with a lease")
    name(
      summary.leftWithEndedLease, after: "skipped \(keyCount(summary.leftWithEndedLease.count)) whose lease has ended")
  }

  private func name(_ keys: ChangeSet.Sample, after remark: String) {
    let names = keys.first.map { invocation.quoted($0) } + keys.overflowNote
    if keys.count > 0 { invocation.inform("\(remark): \(names.joined(separator: " "))") }
  }

  // MARK: The question

  /// Counts and samples the changes without writing them.
  func survey(_ changes: ChangeSet, _ visit: (ChangeSet.Step) -> Void = { _ in }) async throws -> Survey {
    let progress = ProgressBar(on: invocation.console, total: nil)
    defer { progress.end() }
    return try await Survey(of: changes) { step in
      progress.advance()
      visit(step)
    }
  }

  func confirm(_ survey: Survey, of transaction: TransactionPreview? = nil) async throws {
    guard survey.summary.stepCount > 0 else { return }
    var question = await survey.question("\(survey.summary.text)?", by: invocation)
    let withoutLease = survey.summary.withoutLease
    if withoutLease.count > 0 {
      question.facts.append("these keys will never expire, because their lease has ended: \(withoutLease.listed)")
    }
    if try await exceedsUndoLimit(survey, of: transaction) {
      question.facts.append(invocation.session.announceUndoLimit())
    }
    amend?(&question)
    try await invocation.confirm(question)
  }

  /// Throws if another client has added a key to the range since the revision of the preview.
  func refuseNewKeys(in range: KeyRange, after revision: Int64) async throws {
    let request = RangeRequest(range) {
      $0.minCreateRevision = revision + 1
      $0.limit = 1
      $0.keysOnly = true
    }
    if let added = try await invocation.etcd.range(request).kvs.first { throw ShellError.changedMeanwhile(added.key) }
  }
}

extension ShellError {
  static func changedMeanwhile(_ key: Data?) -> ShellError {
    ShellError(
      "\(key.map { Quoting.quoted($0) } ?? "a key") was changed in the meantime",
      cause: "the keys no longer match the list that you confirmed, so nothing was written",
      remedy: Question.askInView == nil
        ? "run the command again to see the new list, or add -y to skip the confirmation"
        : "run the command again to see the new list")
  }
}
