import EtcdAPI
import Keyspace
import ShellLanguage
import ShellOutput
import ShellTerminal
import SystemShell

/// Implements `--dry-run` and `--atomic`. Writes go to an in-memory overlay, which is shown or committed at the end.
package struct HeldWrites {
  package typealias ShowDifferences = @Sendable ([KeyChange], _ revisions: (old: Int64, new: Int64)) -> Void

  let session: Session

  package init(session: Session) { self.session = session }

  private var settings: Settings { session.settings }
  private var console: Console { session.console }
  private var script: ScriptState { session.script }

  /// Decides whether a dry run skips a command, because the overlay can't imitate its effects.
  ///
  /// - Parameter isCaptured: true if `let` keeps the output.
  /// - Returns: true if the command is skipped, after telling the user.
  /// - Throws: if the command would read a file that a skipped step should have written.
  func skips(_ parsed: CommandTable.Parsed, isCaptured: Bool) throws(ShellError) -> Bool {
    let effects = parsed.effects
    if parsed.command.runsSystemLine {
      return try skips(SystemLine(parsed.words[0].text), named: "the external program", isCaptured: isCaptured)
    }
    let administers = effects.contains(.administers) && !effects.contains(.changesLeases)  // Leases can be imitated.
    if administers || !effects.isDisjoint(with: [.writesFiles, .runsPrograms, .keepsRunning, .waits]) {
      script.skippedSteps.add(parsed, session.variables)
      reportSkipped(parsed.command.name)
      return true
    }
    if parsed.context.decidesBranch, let account = parsed.account, script.skippedSteps.changes(account) {
      throw unknownCourse("the answer of \(parsed.command.name)", at: parsed.words.first)
    }
    for file in parsed.filesToRead {
      if script.skippedSteps.writes(file.text) { throw skippedFileError(file.shown, at: file) }
      if script.skippedSteps.hasPrograms { try warnOfStaleFile(file.shown, at: file) }
    }
    return false
  }

  /// Returns true, after telling the user, if this is a dry run that skips the system shell line.
  ///
  /// - Parameter isCaptured: true if the script depends on the line's result, so that `--run-let` runs it.
  func skips(_ line: SystemLine, named name: String, isCaptured: Bool) throws(ShellError) -> Bool {
    guard settings.writes.isDryRun else { return false }
    if isCaptured, settings.writes.runsKeptPrograms, !line.writesFile {
      if let file = script.skippedSteps.file(namedIn: line) { throw skippedFileError(file, at: nil) }
      if script.skippedSteps.hasActingPrograms, let file = line.existingFile(with: session.variables) {
        try warnOfStaleFile(Quoting.quoted(file.utf8), at: nil)
      }
      return false
    }
    script.skippedSteps.add(line, session.variables)
    reportSkipped(name)
    return true
  }

  private func warnOfStaleFile(_ file: String, at word: Word?) throws(ShellError) {
    let message = "\(file) may be out of date, because the dry run skipped a program that might change the file"
    try session.warn(Warning(message, at: word))
  }

  private func skippedFileError(_ file: String, at word: Word?) -> ShellError {
    script.skippedSteps.isResultUnknown = true
    return ShellError(
      "a dry run cannot read \(file)", cause: "the dry run skipped the step that writes this file",
      remedy:
        """
        keep the data in a variable with `NAME=$(COMMAND)`, or create the file first and use --dry-run on the rest \
        of the script
        """,
      status: ExitStatus.unsupported, at: word)
  }

  /// Prints the outcome as a final line of JSON, if the output format is JSON.
  private func printJSONOutcome(_ fields: Record) {
    if settings.format == .ndjson || settings.format == .json { console.write(fields.jsonLine) }
  }

  /// Tells the user that a dry run skips a loop that only waits.
  package func skipWaitingLoop() {
    script.skippedSteps.addWait()
    reportSkipped("the loop, which only waits")
  }

  /// The error for a dry run that can't tell which way a condition or a loop goes. The dry run then has no result.
  package func unknownCourse(_ subject: String, remedy: String? = nil, at word: Word?) -> ShellError {
    script.skippedSteps.isResultUnknown = true
    return ShellError(
      "the dry run cannot know \(subject), because it skipped a step", remedy: remedy, status: ExitStatus.unsupported,
      at: word)
  }

  private func reportSkipped(_ step: String) {
    let place = script[\.place].map { "\($0.name):\($0.line): " } ?? ""
    console.writeErrorLine("\(place)the dry run skips \(step)")
  }

  /// Call this before switching connections. Throws if the overlay is in use, because its contents can't be moved.
  func checkOverlayIsUnused() async throws(ShellError) {
    guard let overlay = session.overlay else { return }
    let dependsOnReads = settings.writes.isAtomic ? await overlay.hasRead : false  // The commit checks what was read.
    guard await overlay.hasWritten || dependsOnReads else { return }
    throw ShellError(
      """
      \(settings.writes.isDryRun ? "a dry run" : "an atomic script") cannot switch to another cluster or user \
      after it has accessed keys
      """,
      remedy: "move this line to the beginning of the script", status: ExitStatus.unsupported)
  }

  /// Shows (`--dry-run`) or commits (`--atomic`) the writes that were held back, and returns the final exit status.
  ///
  /// - Parameter status: the script's exit status so far.
  package func settle(after status: Int32, _ show: ShowDifferences) async -> Int32 {
    guard let overlay = session.overlay else { return status }
    let isFailed = status != ExitStatus.success
    if isFailed, settings.writes.isAtomic || script.haltReason != nil {
      console.writeErrorLine(Self.nothingWritten)
      return status
    }
    do {
      try await CommandTimeout.$current.withValue(session.node.commandTimeout) {
        if settings.writes.isDryRun {
          try await showDifferences(in: overlay, isFailed: isFailed, show)
        } else {
          try await commit(overlay)
        }
      }
      return !isFailed && script.skippedSteps.isResultUnknown ? ExitStatus.unsupported : status
    } catch {
      let error = ShellError(any: error)
      console.writeErrorLine("Error: \(session.describe(error))")
      return isFailed ? status : error.status
    }
  }

  private static let nothingWritten = "nothing was written"

  private func showDifferences(in overlay: OverlayEtcd, isFailed: Bool, _ show: ShowDifferences) async throws {
    let (changes, rewrittenCount, revisions) = try await overlay.differences()
    show(changes, revisions)
    // A stale list may be the only reason why nothing changes.
    if changes.isEmpty, script.skippedSteps.hasDoubtfulList, !script.skippedSteps.isResultUnknown {
      script.skippedSteps.isResultUnknown = true
      console.writeErrorLine(
        "a skipped program may change the list for `each`; run that program first, and preview the rest of the script")
    }
    if script.skippedSteps.isResultUnknown {
      printJSONOutcome([
        "dry run": .flag(true), "incomplete": .flag(true), "left out": .count(script.skippedSteps.count),
      ])
      return console.writeErrorLine("dry run: the changes are not known, because they depend on a skipped step")
    }
    let created = changes.count { $0.kind == .create }
    let overwritten = changes.count { $0.kind == .overwrite }
    let deleted = changes.count { $0.kind == .delete }
    let summary =
      changes.isEmpty
      ? "not change any keys" : "create \(keyCount(created)), overwrite \(overwritten), delete \(deleted)"
    let skippedCount = script.skippedSteps.count
    let rewrites = rewrittenCount == 0 ? "" : "; \(keyCount(rewrittenCount)) would be rewritten unchanged"
    let stepsWere = skippedCount == 1 ? "step was" : "steps were"
    let skippedSuffix = skippedCount == 0 ? "" : "; \(skippedCount) \(stepsWere) skipped"
    printJSONOutcome([
      "dry run": .flag(true), "created": .count(created), "overwritten": .count(overwritten),
      "deleted": .count(deleted), "rewritten": .count(rewrittenCount), "left out": .count(skippedCount),
    ])
    console.writeErrorLine(
      "dry run: this would \(summary)\(isFailed ? ", and the script would fail" : "")\(rewrites)\(skippedSuffix)")
  }

  private func commit(_ overlay: OverlayEtcd) async throws(ShellError) {
    let writes: GuardedWrites?
    do {
      writes = try await overlay.transaction()
    } catch {
      let error =
        error.is(.compacted)
        ? error.explained(cause: "the history was compacted while the script ran", remedy: "run the script again")
        : error
      throw ShellError(error).rewording { "\(Self.nothingWritten): \($0)" }
    }
    guard let writes else { return }
    // Flush first: a failure to write the output ends the process, which must not happen after the commit.
    console.flush()
    do {
      let revision = try await writes.commit(on: overlay.writable)
      console.writeErrorLine("\(keyCount(writes.count)) written at revision \(revision)")
      printJSONOutcome(["committed": .count(writes.count), "revision": .count(revision)])
    } catch {
      throw explained(error, of: writes)
    }
  }

  private func explained(_ failure: GuardedWrites.Failure, of writes: GuardedWrites) -> ShellError {
    switch failure {
    case .conflict(let key):
      ShellError(
        """
        \(Self.nothingWritten): \(key.map { Quoting.quoted($0) } ?? "a key") changed in the cluster while the \
        script was running
        """,
        remedy: "run the script again", status: ExitStatus.conditionFailed)
    case .tooLarge(let error):
      ShellError(
        "\(Self.nothingWritten): \(error.message)",
        cause:
          """
          \(writes.count) writes and \(writes.conditionCount) comparisons do not fit into one transaction; the \
          comparisons detect changes to the keys that the script read
          """,
        remedy: "split the script, or run it without --atomic")
    case .refused(let error): ShellError(error).rewording { "\(Self.nothingWritten): \($0)" }
    case .unknown(let error):
      ShellError(
        "etcd did not confirm the transaction, so either all or none of the writes were applied: \(error.message)",
        cause: error.cause,
        remedy: remedy(forUnknownOutcome: error), run: error.isAlarm ? error.commands : [])
    }
  }

  private func remedy(forUnknownOutcome error: EtcdError) -> String {
    let check = "read one of the keys to check, or run the script with --dry-run to see which changes are still needed"
    guard error.isAlarm, let remedy = error.remedy else { return check }
    return "\(check); \(remedy)"
  }
}
