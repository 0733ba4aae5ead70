import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  private static let prefix = Flag.scope(
    "prefix", "revert all keys with this prefix, deleting keys that did not exist at the revision")

  package static let revert = Command(
    "revert", group: .revisions, summary: "Restores keys to their values at an earlier revision",
    parameters: [Parameter("key", .pastKey, .changes), .start],
    flags: [
      prefix, DryRun.described("show the changes without writing them"), Confirmation.yes, LeasedKeys.skipFlag,
      Flag.revision("rev", "the revision to restore; -3 means three revisions ago"),
    ],
    details: """
      With only a key, restores the key's previous value, even if the key was deleted. Specify a revision to restore
      an older value. In an interactive session, etch shows the change, and asks for confirmation before it replaces a
      value that another client wrote.

      To find a deleted key, press Tab after `revert`, or use `log --prefix DIRECTORY | grep DELETE`.

      The old values are written as a new revision, so the history is preserved. Each transaction contains up to 128
      changes, and concurrent changes by other clients are never overwritten. A key is reattached to its old lease if
      that lease still exists.

      If a key would lose its present lease, or its old lease has ended, etch asks first. A script is refused before it
      writes; add --skip-leased to leave such keys alone, or --yes to restore them anyway.

      With --prefix or a pattern, revert protects the keys that may be locks, even with --yes. It skips and names a
      leased key that it would delete, a released lock of `lock` or `elect`, and a deleted or leased key whose old lease
      has ended. A key that has passed from one live lease to another needs --skip-leased. You can revert such keys one
      by one.
      """,
    examples: [
      "put /app/port 8080", "put /app/port 8081", "revert /app/port", "revert --prefix /app/ --rev 3 --dry-run",
    ], effects: .writesKeys
  ) { invocation in
    let key = invocation.words[0].data
    let requestedRevision = invocation.given(Revision.start)
    let isPrefix = invocation.selectsMany
    if requestedRevision == 0 || (requestedRevision == nil && isPrefix) { throw invocation.missingRevision() }
    let now = try await invocation.etcd.currentRevision()
    // This check is repeated below. Run it early too, as looking up the revision could fail with a less helpful error.
    if requestedRevision == nil { try await invocation.refuseIfBothKeyAndDirectory() }
    let revision =
      if let requestedRevision { requestedRevision } else { try await invocation.revisionToRecover(key, at: now) }
    try await invocation.refuseIfBothKeyAndDirectory(at: [now, revision])
    let plan = Plan(invocation: invocation, needsConfirmation: isPrefix) {
      Differences(invocation).show($0, between: (now, revision))
    }
    var changes = ChangeSet { take in  // Passes each step, a conditional write of one key, to `take`.
      var comparison = KeyChanges(
        try invocation.keyRange(), invocation.filter, on: invocation.etcd, from: now, to: revision)
      var planner = RevertPlanner(for: invocation)
      while let batch = try await comparison.next() {
        try await planner.leases.prefetch(batch.compactMap(\.new?.lease))
        for change in batch {
          guard let step = try await planner.step(for: change) else { continue }
          try await invocation.warnOfDeletionMarks(in: step, from: invocation.etcd)
          try await take(step)
        }
      }
      try planner.reportLeaseChanges()
      let hasNoKeysAtEitherRevision = comparison.isEmpty
      guard hasNoKeysAtEitherRevision else { return }
      guard isPrefix else { throw await invocation.missingKey(key, at: now) }
      Differences(invocation).informOfEmptyPrefix(key)
    }
    // A refusal comes after the last key, and must precede the first write.
    if !plan.isPreviewed, LeasedKeys(for: invocation) != .skip { changes = try await plan.survey(changes).changes }
    let action = "reverted to revision \(revision)"
    let outcome: Plan.Outcome?
    do {
      outcome =
        if isPrefix || plan.isDryRun || !invocation.asksForConfirmation {
          try await plan.carryOut(changes, as: action)
        } else {
          try await plan.revertOneKey(changes, as: action)
        }
    } catch  where ShellError(any: error).message == EtcdError.noSpace.message {
      throw ShellError.noSpace(error, restoring: revision, in: invocation.session)
    }
    guard let outcome else { return }
    let count = outcome.summary.stepCount
    let isSame = count == 0 && outcome.summary.emptyStepCount == 0  // A skipped key is an empty step.
    invocation.report(
      isSame ? "nothing is different from revision \(revision)" : "\(keyCount(count)) \(action)",
      ["keys": .count(count), "reverted to": .count(revision)] + outcome.fields)
  }
}

extension Invocation {
  /// The error for a missing revision. It suggests `log`, because the last revision may concern unrelated keys.
  fileprivate func missingRevision() -> ShellError {
    let log: SuggestedCommand = selectsMany ? "log --prefix" : "log"
    return .badArguments(
      "revert needs a revision", remedy: "choose a revision from the history, and specify it with --rev",
      run: [suggestion(log, keys: [isPattern(at: 0) ? prefix(at: 0) : words[0].data])], at: words[0])
  }

  /// The revision of the previous value or, if Kubernetes had marked that value for deletion, the last unmarked value.
  fileprivate func revisionToRecover(_ key: Data, at now: Int64) async throws -> Int64 {
    let revision = try await revisionOfPreviousValue(of: key, at: now)
    guard let kv = try await etcd.readablePair(key, at: revision), var deletion = PendingDeletion(kv) else {
      return revision
    }
    await deletion.findLastRevisionWithoutMark(before: kv, in: etcd)
    guard let unmarked = deletion.lastRevisionWithoutMark else { return revision }
    inform("note: the previous version is marked for deletion, so etch uses the last one without the mark")
    return unmarked
  }
}

extension Plan {
  /// Shows and writes the change. Asks first if the key loses a lease, or if another client wrote the current value,
  /// which may have been a fix.
  fileprivate func revertOneKey(_ changes: ChangeSet, as action: String) async throws -> Outcome {
    var surveyedChange: KeyChange?
    let survey = try await survey(changes) { surveyedChange = $0.changes.first }  // Writes nothing yet.
    guard let change = surveyedChange else { return try await write(survey.changes, as: action) }
    let lines = invocation.maskedLines(of: change)
    let journal = invocation.session.withWriteLog { $0.journal }
    var risks: [String] = []
    if let old = change.old, !journal.hasWritten(old) {
      risks.append("another client wrote the current value (revision \(old.modRevision))")
    }
    if survey.summary.withoutLease.count + survey.summary.detached.count > 0 {
      risks.append("the key will have no lease, and will never expire")
    } else if change.leavesLease, change.kind != .delete {
      risks.append("the key will be taken from its present lease")
    }
    if !risks.isEmpty {
      let text = (risks + ["\(survey.summary.text)?"]).joined(separator: "; ")
      try await invocation.confirm(Question(text, facts: lines))
    } else if Question.askInView != nil {  // A full-screen view always asks, as a keystroke may be accidental.
      try await invocation.confirm(Question("restore this value?", facts: lines))
    } else if invocation.personReadsResults, invocation.format == .simple {
      lines.forEach(invocation.tell)
    }
    return try await write(survey.changes, as: action)
  }
}
