import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let isPartial = Flag.bool("partial", "undo as much of the command as possible, and skip the rest")

  package static let undo = Command(
    "undo", group: .revisions, summary: "Undoes this session's most recent write",
    flags: [isPartial.flag] + Plan.flags,
    details: """
      Restores the keys to their state before the last command that wrote to them. Repeat undo to go further back. A
      loop counts as one command. At the prompt, so does `source FILE`, and undo skips commands that changed no keys.
      It asks for confirmation, except when you undo a single-key write from the previous line.

      The prompt keeps up to 64 MB of previous values in memory, so undo also works after a compaction. For larger
      writes, and in scripts, undo works only until the next compaction. A script cannot undo a loop of more than
      100,000 writes.

      Nothing is changed if another client has since written one of the keys, or if a key's lease has expired. You
      also cannot undo a compaction, a write that got no response from etcd, or a change to leases, locks, users or
      members. Use --partial to skip whatever cannot be undone.
      """,
    examples: ["put /app/port 8080", "del /app/port", "undo"], effects: .undoes, place: .session
  ) { invocation in
    let log = invocation.session.withWriteLog { $0 }
    guard let write = invocation.session.lastWrite else {
      let otherClusters = log.otherClusters.joined(separator: " and ")
      var cause =
        otherClusters.isEmpty ? nil : "this session wrote to \(otherClusters); switch back to undo those writes"
      if log.hasForgottenWrites { cause = "\(EtcdError.historyWentBack.message), so earlier writes cannot be undone" }
      throw ShellError(
        "there is nothing to undo \(otherClusters.isEmpty ? "in this session" : "on this cluster")",
        cause: cause, remedy: log.hasForgottenWrites ? nil : "use `revert KEY` to restore a key's previous value")
    }
    if write.obstacle == .forgotten {  // Even --partial would undo only an arbitrary end of the loop.
      throw ShellError(
        "`\(write.title)` cannot be undone", cause: "the loop ran more than \(Journal.loopDepth) commands that wrote",
        remedy: "find the revision before the loop with `log KEY`, and use `revert --prefix PREFIX --rev REVISION`")
    }
    var retryAsPartial: [SuggestedCommand] { invocation.correctedLines(adding: [isPartial.flag]) }
    if let obstacle = write.obstacle, !invocation[isPartial] {  // Something prevents a complete undo.
      let remedy =
        write.commits.isEmpty
        ? "add --partial to leave this command's changes in place, so that the next `undo` applies to the command before it"
        : "add --partial to undo only the key changes that etcd confirmed"
      if obstacle == .irreversible {
        throw ShellError(
          "`\(write.title)` cannot be undone",
          cause: "the command changed something other than keys", remedy: remedy, run: retryAsPartial)
      }
      throw ShellError(
        "`\(write.title)` cannot be undone, because its outcome is unknown",
        cause: "etcd did not confirm the write; `log KEY` shows whether it was applied", remedy: remedy,
        run: retryAsPartial)
    }
    do {
      try await undoWrite(write, of: log, by: invocation)
    } catch let error as EtcdError where error.code == .permissionDenied {
      let cause = "undoing `\(write.title)` needs permission to read and write its keys"
      guard invocation[isPartial] else {
        throw ShellError(
          error.message, cause: cause,
          remedy:
            "add --partial to leave its changes in place, so that the next `undo` applies to the command before it",
          run: retryAsPartial)
      }
      if !invocation[DryRun.flag] { invocation.session.forget(undone: write) }  // The next undo goes further back.
      invocation.inform("skipped, because \(cause)")
    } catch let error as EtcdError where error.is(.compacted) {
      throw ShellError(
        "`\(write.title)` can no longer be undone",
        cause: "a compaction removed the previous values",
        remedy: invocation.session.addingReplayAdvice(to: "restore the values from a backup; see `help recovery`"))
    } catch  where ShellError(any: error).message == EtcdError.noSpace.message && write.needsHistory {
      guard let revision = write.revisionBefore else { throw error }
      throw ShellError.noSpace(error, restoring: revision, in: invocation.session)
    }
  }
}

private func undoWrite(_ write: RecordedWrite, of log: WriteLog, by invocation: Invocation) async throws {
  let journal = log.journal
  let reversal = Reversal(of: write, in: journal, on: invocation.etcd, isPartial: invocation[Command.isPartial])
  if let change = try await reversal.historyChange() {
    invocation.session.forgetHistory()
    throw ShellError("`\(write.title)` cannot be undone", cause: change.text)
  }
  let changes = ChangeSet { take in  // Passes each step of the reversal to `take`.
    do {
      try await reversal.changes.walk { step in
        try await invocation.warnOfDeletionMarks(in: step, from: invocation.etcd)
        try await take(step)
      }
    } catch let refusal as Reversal.Refusal {
      throw ShellError(refusal, of: invocation)
    }
  }
  let plan = Plan(invocation: invocation)
  for command in invocation.session.commandsAfterLastWrite {
    invocation.console.writeErrorLine("skipping `\(command)`, which changed no keys and cannot be undone")
  }
  if plan.isDryRun { return try await plan.showDryRun(of: changes) }
  // Walk all changes without writing, even if no question is asked, to check every key before the first is written.
  var firstChanges: [KeyChange] = []
  let survey = try await plan.survey(changes) {
    if firstChanges.count < ChangeSet.Sample.size { firstChanges += $0.changes }
  }
  let planned = survey.summary
  let isFromPreviousLine = write.line == log.expectedLine
  // Undoing a single key from the previous line needs no confirmation.
  let needsConfirmation = invocation.asksForConfirmation && planned.stepCount > (isFromPreviousLine ? 1 : 0)
  if needsConfirmation {
    let line = "`\(write.text ?? write.title)`"
    let command = isFromPreviousLine ? line : "the earlier command \(line)"
    var question = await survey.question("undo \(command) (this will \(planned.text))?", by: invocation)
    if firstChanges.count == planned.stepCount {  // The changes are few enough to show in full.
      question.facts = firstChanges.flatMap { invocation.maskedLines(of: $0) }
    }
    try await invocation.confirm(question)
  }
  let outcome = try await plan.write(survey.changes, as: "restored", total: planned.stepCount) {
    journal.recordRestored($0, at: $1)
  }
  invocation.session.forget(undone: write)
  if !needsConfirmation {
    if invocation.isTypedAtPrompt, !invocation.printsFields {
      survey.lines.forEach(invocation.announce)
    } else {
      planned.announceFirstKeys(by: invocation)
    }
  }
  if write.obstacle == .unknownOutcome, !write.commits.isEmpty {
    invocation.console.writeErrorLine(
      "note: only confirmed writes were undone; the command may have written other keys")
  }
  let count = outcome.summary.stepCount
  let sentence =
    write.commits.isEmpty
    ? "skipped `\(write.title)` without undoing it"
    : "undid `\(write.title)`: \(keyCount(count))"
  invocation.report(sentence, ["command": .text(write.title), "keys": .count(count)] + outcome.fields)
}

extension ShellError {
  /// A NOSPACE error that says to save the old values first, since the usual remedy, compaction, would destroy them.
  static func noSpace(_ error: any Error, restoring revision: Int64, in session: Session) -> ShellError {
    var failure = ShellError(any: error)
    failure.remedy = "`fix nospace` frees space but discards the history, so save the old values first"
    failure.commands = session.rescueCommands(for: revision)
    return failure
  }

  fileprivate init(_ refusal: Reversal.Refusal, of invocation: Invocation) {
    let name = invocation.quoted(refusal.key)
    let reason =
      switch refusal.reason {
      case .changed: "\(name) was modified afterwards"
      case .deleted: "\(name) was deleted afterwards"
      case .expired: "\(name) has expired"
      case .leaseEnded: "the lease of \(name) no longer exists, so the restored key would never expire"
      }
    self.init(
      "cannot undo the last write: \(reason)",
      remedy: "use `undo --partial` to skip this key, or check its history first",
      run: [invocation.suggestion("log", keys: [refusal.key])])
  }
}
