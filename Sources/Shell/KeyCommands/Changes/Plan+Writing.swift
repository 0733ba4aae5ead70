import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Plan {
  /// Writes the changes in as few transactions as possible. If that stops halfway, the error says how far it got.
  ///
  /// - Parameters:
  ///   - done: the action in the past tense, such as `moved`.
  ///   - total: the number of steps, for the progress bar.
  func write(
    _ changes: ChangeSet, as done: String, total: Int? = nil,
    didWrite: @escaping @Sendable ([ChangeSet.Step], _ revision: Int64) -> Void = { _, _ in }
  ) async throws -> Outcome {
    try await invocation.cancellingOnSignal {
      let progress = ProgressBar(on: invocation.console, total: total)
      var writer = ChangeWriter(etcd: invocation.etcd) { steps, revision in
        didWrite(steps, revision)
        progress.advance(by: steps.count)
      }
      var largest = ChangeSet.Step()
      var owners = OwnerCheck()  // Finds Kubernetes objects whose owners are gone.
      let summary: ChangeSet.Summary
      do {
        defer { progress.end() }
        summary = try await changes.walk { step in
          if step.size > largest.size { largest = step }
          owners.add(step)
          try await writer.add(step)
        }
        try await writer.flush()
      } catch {
        if let loss = stopRenewingLeases(of: writer) { invocation.note(loss) }
        let cause = blaming(largest, ifTooLarge: error)
        throw await failure(cause, of: writer, done)
      }
      if let loss = stopRenewingLeases(of: writer) {
        throw ShellError(
          loss, cause: progressText(of: writer, done),
          remedy: "import them from a machine that is closer to the cluster")
      }

      // Report no revisions for an atomic script or a dry run, which has written nothing yet.
      let revisions = invocation.session.holdsWritesBack ? nil : writer.revisions
      if let revisions, revisions.count > 1 { informOfSplit(into: revisions) }
      showRemarks(of: summary)
      // Checked last, because the owners of restored Kubernetes objects may be among the written keys.
      await owners.report(for: invocation)
      return Outcome(summary: summary, revision: revisions?.upperBound)
    }
  }

  /// - Returns: a message if keys were lost because their leases ended.
  private func stopRenewingLeases(of writer: ChangeWriter) -> String? {
    let overdue = writer.stopRenewingLeases()
    guard overdue.count > 0, !invocation.session.holdsWritesBack else { return nil }
    return "these keys have probably expired, because their leases could not be renewed in time: \(overdue.listed)"
  }

  private func informOfSplit(into revisions: ClosedRange<Int64>) {
    invocation.inform(
      """
      the changes did not fit into one transaction, so they were written in revisions \(revisions.lowerBound) \
      to \(revisions.upperBound)
      """)
  }

  // MARK: Failures

  /// Adds the step's key and size to a "request too large" error, since etcd names no key.
  private func blaming(_ step: ChangeSet.Step, ifTooLarge error: any Error) -> any Error {
    guard let refusal = error as? EtcdError, refusal.isTooLarge, let kv = step.changes.first?.new else { return error }
    return ShellError(refusal).rewording { "\($0): \(Quoting.quoted(kv.key)) has \(kv.value.count) bytes" }
  }

  private func failure(_ error: any Error, of writer: ChangeWriter, _ done: String) async -> any Error {
    if writer.writtenCount + writer.unknownCount > 0 {
      return invocation.failure(await explained(error), leaving: progressText(of: writer, done))
    }
    // Nothing was written. Say so only after a conflict or a cancellation.
    guard error is ChangeWriter.Conflict || Task.isCancelled else { return error }
    return invocation.failure(await explained(error), leaving: "nothing was written")
  }

  private func explained(_ error: any Error) async -> any Error {
    if let refusal = error as? EtcdError { return await invocation.explained(refusal) }
    guard let conflict = error as? ChangeWriter.Conflict else { return error }
    let key = invocation.asksForConfirmation ? await conflict.key(on: invocation.etcd) : nil
    let example = key.map { ", such as \(invocation.quoted($0))" } ?? ""
    return ShellError(
      "another client changed some keys\(example)",
      remedy: "check the new values, then run the command again")
  }

  private func progressText(of writer: ChangeWriter, _ done: String) -> String {
    var progress = "\(keyCount(writer.writtenCount)) had been \(done)"
    if writer.unknownCount > 0 {
      progress += "; etcd did not confirm \(writer.unknownCount) more, which may also have been \(done)"
    }
    // Don't suggest repeating a command that takes a revision, because a relative one such as -1 or 5m has moved since.
    let isRepeatable =
      !invocation.isGiven(Revision.start) && !invocation.command.parameters.contains { $0.kind == .pastKey }
    if Task.isCancelled, isRepeatable { progress += "; run the same command again to finish" }
    return progress
  }
}
