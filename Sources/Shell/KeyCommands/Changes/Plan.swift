import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Takes a change set through the stages that all commands share: dry run, confirmation, writing with a progress bar,
/// and a report if the writes stop halfway.
struct Plan: Sendable {
  /// The flags of every command that writes many keys.
  static let flags = Flag.list(DryRun.flag, Confirmation.yes)
  /// The same flags for a command that only deletes keys.
  static let deletionFlags = Flag.list(
    DryRun.described("list the keys that would be deleted, without deleting them"), Confirmation.yes)

  /// The changes that were made, and the last revision that they took.
  struct Outcome {
    var summary: ChangeSet.Summary
    var revision: Int64?
    /// False if the keys were written without a look at whether they existed.
    var areOverwritesKnown = true

    var fields: Record {
      [
        "created": areOverwritesKnown ? .count(summary[.create].count) : .nothing,
        "overwritten": areOverwritesKnown ? .count(summary[.overwrite].count) : .nothing,
        "deleted": .count(summary[.delete].count), "revision": revision.map { .count($0) } ?? .nothing,
      ]
    }
  }

  let invocation: Invocation
  /// False if the line names each key, so that a question would tell nothing new.
  var isWide = true
  /// Prints a change in a dry run, for a command with a form of its own.
  var show: (@Sendable (KeyChange) -> Void)?

  var isDryRun: Bool { invocation[DryRun.flag] }

  /// True if the user sees the changes first. Their set must then know each key as it is, and give the same steps
  /// twice.
  var isPreviewed: Bool { isDryRun || isWide && invocation.asks || Question.askInView != nil }

  /// The revision to compute the changes from: a fixed one for a preview, otherwise 0.
  func baseRevision() async throws(EtcdError) -> Int64 { isPreviewed ? try await invocation.etcd.currentRevision() : 0 }

  /// - Parameter done: the action in the past tense, such as `moved`.
  /// - Returns: nil after a dry run.
  func carryOut(_ changes: ChangeSet, as done: String, afterConfirmation: () async throws -> Void = {}) async throws
    -> Outcome?
  {
    let changes = invocation.checkingExclusions(of: changes)
    if try await showIfDryRun(changes) { return nil }
    guard isPreviewed else { return try await write(changes, as: done) }
    let survey = try await survey(changes)
    try await confirm(survey)
    try await afterConfirmation()
    return try await write(survey.changes, as: done, total: survey.summary.stepCount)
  }

  /// The same for a transaction that the server carries out by itself. After a question, it goes with the condition
  /// that its keys are still as they were shown.
  ///
  /// - Parameter send: sends the request without that condition.
  func carryOut(_ request: TxnRequest, otherwise send: () async throws -> TxnResponse) async throws -> TxnResponse? {
    guard isPreviewed else {
      try await informOfUndoLimit {
        let preview = try await TransactionPreview(of: request, on: invocation.etcd)
        return try await exceedsUndoLimit(try await survey(preview.changes), of: preview)
      }
      return try await send()
    }
    let preview: TransactionPreview
    do {
      preview = try await TransactionPreview(of: request, on: invocation.etcd)
      if try await showIfDryRun(preview.changes) { return nil }
      try await confirm(try await survey(preview.changes), of: preview)
    } catch let error as EtcdError where error.code == .permissionDenied && !isDryRun {
      try await confirmUnseen()
      return try await send()
    }
    do throws(EtcdError) {
      var response = try await invocation.etcd.txn(preview.guarded)
      if response.succeeded {
        response.succeeded = preview.holds
        return response
      }
    } catch {
      // A full etcd may refuse every transaction, and still take a plain deletion.
      guard error.is(.noSpace), request.success.allSatisfy({ !$0.requestDeleteRange.key.isEmpty }) else { throw error }
      if try await preview.changedKey() == nil { return try await send() }
    }
    throw ShellError.changedMeanwhile(try? await preview.changedKey())
  }

  /// The dry run and the question for a request that can have no condition. Its keys are read again after a yes.
  ///
  /// - Returns: false after a dry run.
  func confirmUnguarded(_ preview: ChangeSet, asking question: (ChangeSet.Summary) -> String) async throws -> Bool {
    guard isPreviewed else { return true }
    if try await showIfDryRun(preview) { return false }
    var agreed: Set<Int> = []
    do {
      let survey = try await survey(preview) { for change in $0.changes { agreed.insert(change.fingerprint) } }
      try await invocation.confirm(await survey.question(question(survey.summary), by: invocation))
    } catch let error as EtcdError where error.code == .permissionDenied {
      try await confirmUnseen()
      return true
    }
    try await preview.walk { step in
      for change in step.changes where !agreed.contains(change.fingerprint) {
        throw ShellError.changedMeanwhile(change.key)
      }
    }
    return true
  }

  /// A node that answers writes as the real one would, and keeps them to itself.
  var dryRunEtcd: any Etcd { OverlayEtcd(invocation.etcd, user: invocation.session.node.user, isAtomic: false) }

  // MARK: The stages

  /// Shows the changes, if this is a dry run.
  @discardableResult
  func showIfDryRun(_ changes: ChangeSet) async throws -> Bool {
    guard isDryRun else { return false }
    let outcome = try await list(changes)
    // Scripts take each line of ndjson for a key.
    if invocation.format == .json { invocation.report(outcome.fields + ["dry run": .flag(true)]) {} }
    invocation.hint("this would \(outcome.summary.text)")
    return true
  }

  func list(_ changes: ChangeSet) async throws -> Outcome {
    let differences = Differences(invocation)
    var owners = OwnerCheck()
    let summary = try await changes.walk { step in
      step.changes.forEach(show ?? differences.showKey)
      owners.add(step)
    }
    await owners.report(for: invocation)
    showRemarks(of: summary)
    return Outcome(summary: summary)
  }

  func survey(_ changes: ChangeSet, _ visit: (ChangeSet.Step) -> Void = { _ in }) async throws -> Survey {
    let progress = ProgressBar(on: invocation.console, total: nil)
    defer { progress.end() }
    return try await Survey(of: changes) { step in
      progress.advance()
      visit(step)
    }
  }

  private func confirm(_ survey: Survey, of transaction: TransactionPreview? = nil) async throws {
    guard survey.summary.stepCount > 0 else { return }
    var question = await survey.question("\(survey.summary.text)?", by: invocation)
    let withoutLease = survey.summary.withoutLease
    if withoutLease.count > 0 {
      question.facts.append("these keys will never expire, because their lease has ended: \(withoutLease.listed)")
    }
    if try await exceedsUndoLimit(survey, of: transaction) {
      question.facts.append(invocation.session.announceUndoLimit())
    }
    try await invocation.confirm(question)
  }

  private var undoLimit: Int { invocation.session.withWriteLog { $0.journal.valueLimit } }

  private func exceedsUndoLimit(_ survey: Survey, of transaction: TransactionPreview? = nil) async throws -> Bool {
    let room = undoLimit - survey.undoSize
    if room < 0 { return true }
    return try await transaction?.deletedValuesExceed(room) ?? false
  }

  /// Prints the warning that `--yes` skips along with the question. The changes must be safe to compute twice.
  func informOfUndoLimit(before changes: ChangeSet) async throws {
    try await informOfUndoLimit { try await exceedsUndoLimit(try await survey(changes)) }
  }

  private func informOfUndoLimit(if isExceeded: () async throws -> Bool) async throws {
    guard isWide, !isPreviewed, invocation.session.isAttended, await invocation.etcd.mayBeLarger(than: undoLimit)
    else { return }
    // A user may be permitted to write keys but not to read them.
    if (try? await isExceeded()) == true { invocation.console.writeErrorLine(invocation.session.announceUndoLimit()) }
    try Task.checkCancellation()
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

  private func confirmUnseen() async throws {
    try await invocation.confirm(
      "the affected keys cannot be shown, because you do not have permission to read them; continue?")
  }

  func write(
    _ changes: ChangeSet, as done: String, total: Int? = nil,
    didWrite: @escaping @Sendable ([ChangeSet.Step], _ revision: Int64) -> Void = { _, _ in }
  ) async throws -> Outcome {
    try await invocation.accountingForSignals {
      let progress = ProgressBar(on: invocation.console, total: total)
      var writer = ChangeWriter(etcd: invocation.etcd) { steps, revision in
        didWrite(steps, revision)
        progress.advance(by: steps.count)
      }
      var largest = ChangeSet.Step()
      var owners = OwnerCheck()
      do {
        let summary = try await changes.walk { step in
          if step.size > largest.size { largest = step }
          owners.add(step)
          try await writer.add(step)
        }
        try await writer.flush()
        progress.end()
        let revisions = invocation.session.settings.writes.isHeldBack ? nil : writer.revisions
        if let revisions, revisions.count > 1 {
          invocation.console.writeErrorLine(
            """
            the changes did not fit into one transaction, so they were written in revisions \(revisions.lowerBound) \
            to \(revisions.upperBound)
            """
          )
        }
        showRemarks(of: summary)
        // Only now is it known which owners have come back too.
        await owners.report(for: invocation)
        return Outcome(summary: summary, revision: revisions?.upperBound)
      } catch var error {
        progress.end()
        if let refusal = error as? EtcdError, refusal.isTooLarge, let kv = largest.changes.first?.new {
          error = ShellError(refusal).rewording { "\($0): \(Quoting.quoted(kv.key)) has \(kv.value.count) bytes" }
        }
        throw await failure(error, of: writer, done)
      }
    }
  }

  private func showRemarks(of summary: ChangeSet.Summary) {
    let verb = isDryRun ? "would be" : "were"
    for (keys, remark) in [
      (summary.withoutLease, "these keys \(verb) written without a lease, because their lease expired or was revoked"),
      (summary.leftOut, "skipped"),
    ]
    where keys.count > 0 {
      let names = keys.first.map(invocation.quoted) + keys.rest
      invocation.console.writeErrorLine("\(remark): \(names.joined(separator: " "))")
    }
  }

  private func failure(_ error: any Error, of writer: ChangeWriter, _ done: String) async -> any Error {
    let isConflict = error is ChangeWriter.Conflict
    let isUntouched = writer.writtenCount + writer.unknownCount == 0
    if isUntouched, !isConflict, !Task.isCancelled { return error }
    var error = error
    if let conflict = error as? ChangeWriter.Conflict {
      let key = invocation.asks ? await conflict.key(on: invocation.etcd) : nil
      let example = key.map { ", such as \(invocation.quoted($0))" } ?? ""
      error = ShellError(
        "these keys were changed in the meantime\(example)",
        plainly: "another client changed some keys\(example)",
        remedy: "check the new values, then run the command again")
    } else if let refusal = error as? EtcdError {
      error = await invocation.explained(refusal)
    }
    if isUntouched { return invocation.failure(error, leaving: "nothing was written") }
    var progress = "\(keyCount(writer.writtenCount)) had been \(done)"
    if writer.unknownCount > 0 {
      progress += "; etcd did not confirm \(writer.unknownCount) more, which may also have been \(done)"
    }
    // A revision such as -1 or 5m means another one by now.
    let isRepeatable =
      !invocation.isGiven(Revision.start) && !invocation.command.parameters.contains { $0.kind == .pastKey }
    if Task.isCancelled, isRepeatable { progress += "; run the same command again to finish" }
    return invocation.failure(error, leaving: progress)
  }
}

extension ShellError {
  fileprivate static func changedMeanwhile(_ key: Data?) -> ShellError {
    ShellError(
      "\(key.map { Quoting.quoted($0) } ?? "a key") was changed in the meantime",
      cause: "the keys no longer match the list that you confirmed, so nothing was written",
      remedy: "run the command again to see the new list"
        + (Question.askInView == nil ? ", or add -y to skip the confirmation" : ""))
  }
}

extension KeyChange {
  fileprivate var fingerprint: Int { key.fingerprint(with: old?.modRevision) }
}

extension KeyChange.Kind {
  var sign: String {
    switch self {
    case .create: "+ "
    case .overwrite: "~ "
    case .delete: "- "
    }
  }
}

extension ChangeSet.Sample {
  var detachmentNote: String { "these keys are detached from their leases and will no longer expire: \(listed)" }

  fileprivate var rest: [String] { count > first.count ? ["… and \(count - first.count) more"] : [] }
}

extension ChangeSet.Summary {
  /// Prints the first keys of each kind, in the form that scripts know.
  func announceFirstKeys(by invocation: Invocation) {
    for kind in KeyChange.Kind.allCases {
      func announce(_ text: String, _ fields: Record) {
        let line = kind.sign + text
        guard invocation.format == .ndjson else { return invocation.announce(line) }
        invocation.report(["text": .text(line), "change": .text(kind.rawValue)] + fields) {}
      }
      let sample = self[kind]
      for key in sample.first { announce(invocation.label(ofKey: key), ["key": .key(key)]) }
      for text in sample.rest { announce(text, ["more": .count(sample.count - sample.first.count)]) }
    }
  }

  /// `create 3 keys, overwrite 1, delete 86`
  var text: String {
    let parts = KeyChange.Kind.allCases.filter { self[$0].count > 0 }.enumerated().map { index, kind in
      "\(kind.rawValue) \(index == 0 ? keyCount(self[kind].count) : String(self[kind].count))"
    }
    return parts.isEmpty ? "change no keys" : parts.joined(separator: ", ")
  }
}
