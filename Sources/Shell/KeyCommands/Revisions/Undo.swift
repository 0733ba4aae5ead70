import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  fileprivate static let isPartial = Flag.bool("partial", "take back what can be, and leave the rest of that command")

  package static let undo = Command(
    "undo", group: .revisions, summary: "Takes back this session's writes, the last one first",
    flags: [isPartial.flag] + Plan.flags,
    details: """
      Restores the keys as they were before the command, from the store's history. Changes nothing if another client has
      written one of them since, or if its lease has ended. At the prompt, takes back one typed line, also if that ran
      several commands, and asks unless it is the line before and has written one key.

      Stops at a command that got no answer, or that changed leases, locks, users, members or the history. Only --partial
      gets past it.
      """,
    examples: ["put /app/port 8080", "del /app/port", "undo"], effects: .undoes, place: .session
  ) { invocation in
    let log = invocation.session.withWriteLog { $0 }
    guard let write = log.journal.last(wholeLine: invocation.session.isAttended) else {
      let others = log.otherClusters.joined(separator: " and ")
      throw ShellError(
        "this session has no write to take back" + (others.isEmpty ? "" : " on this cluster"),
        cause: others.isEmpty ? nil : "it has written to \(others), and undo works there after switching back",
        remedy: "revert KEY restores a key's previous value")
    }
    if let obstacle = write.obstacle, !invocation[isPartial] {
      throw ShellError(
        obstacle == .irreversible
          ? "\(write.title) cannot be taken back" : "it is not known what \(write.title) has written",
        cause: obstacle == .irreversible
          ? "it changed more than keys" : "etcd did not confirm it; `log KEY` shows what happened",
        remedy: write.commits.isEmpty
          ? "undo --partial leaves it as it is, so that the next undo reaches the command before"
          : "undo --partial takes back the writes that were confirmed")
    }
    do {
      try await undoWrite(write, of: log, by: invocation)
    } catch let error as EtcdError where error.is(.compacted) {
      throw ShellError(
        "\(write.title) can no longer be taken back", cause: "the values from before it have been compacted away",
        remedy: "a backup may have them: see `help recovery`")
    } catch  where ShellError(any: error).message == EtcdError.noSpace.message {
      throw write.revisionBefore.map { ShellError.noSpace(error, savedBy: invocation.session.rescueLines(for: $0)) }
        ?? error
    }
  }
}

private func undoWrite(_ write: RecordedWrite, of log: WriteLog, by invocation: Invocation) async throws {
  let journal = log.journal
  let reversal = Reversal(of: write, in: journal, on: invocation.etcd, isPartial: invocation[Command.isPartial])
  let changes = ChangeSet { take in
    do { try await reversal.changes.walk(take) } catch let refusal as Reversal.Refusal { throw ShellError(refusal) }
  }
  let plan = Plan(invocation: invocation)
  if try await plan.showIfDryRun(changes) { return }
  // Every key is checked before the first is written.
  let survey = try await plan.survey(changes)
  let planned = survey.summary
  let isExpected = write.line == log.expectedLine
  let isAsked = invocation.asks && planned.stepCount > (isExpected ? 1 : 0)
  if isAsked {
    let doubt = isExpected ? "" : "the last write is from an earlier line. "
    try await invocation.confirm(
      await survey.question("\(doubt)take back \(write.title): \(planned.text)?", by: invocation))
  }
  let outcome = try await plan.write(survey.changes, as: "taken back", total: planned.stepCount) {
    journal.noteRestored($0, at: $1)
  }
  journal.removeLast(wholeLine: invocation.session.isAttended)
  invocation.session.withWriteLog { $0.noteUndone(write) }
  if !isAsked { (invocation.session.isAttended ? survey.lines : planned.firstKeys).forEach(invocation.announce) }
  if write.obstacle == .unknownOutcome, !write.commits.isEmpty {
    invocation.console.writeErrorLine("warning: the writes that etcd did not confirm stay, if they were made")
  }
  let count = outcome.summary.stepCount
  invocation.report(
    write.commits.isEmpty ? "left \(write.title) as it is" : "took back \(write.title): \(keyCount(count))",
    ["command": .text(write.title), "keys": .count(count)] + outcome.fields)
}

extension ShellError {
  /// The usual remedy would destroy the values that the user is trying to get back.
  static func noSpace(_ error: any Error, savedBy line: String) -> ShellError {
    var failure = ShellError(any: error)
    failure.remedy = "save the old values first, with \(line): `fix nospace` frees space, but compacts them away"
    return failure
  }

  fileprivate init(_ refusal: Reversal.Refusal) {
    let name = Quoting.quoted(refusal.key)
    let message =
      switch refusal.reason {
      case .changed: "\(name) has been written again since"
      case .deleted: "\(name) has been deleted since"
      case .expired: "\(name) has ended with its lease since"
      case .leaseEnded: "the lease of \(name) has ended, so the key would never expire"
      }
    self.init(
      message, remedy: "log \(Quoting.argument(refusal.key)) shows its values; undo --partial leaves such keys out")
  }
}
