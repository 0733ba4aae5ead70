import EtcdAPI
import Keyspace
import ShellLanguage

/// Runs files in order as one script, and waits for what it has started.
package struct Script: Sendable {
  private let session: Session

  /// - Parameters:
  ///   - piped: standard input, if commands may read data from it.
  ///   - isNodeUnasked: true if the session's node is one in memory only because no other was named.
  package init(in session: Session, piped: OneShotInput? = nil, isNodeUnasked: Bool = false) {
    self.session = session
    session.script[\.piped] = piped
    session.script[\.isNodeUnasked] = isNodeUnasked
  }

  /// - Parameter show: prints the differences at the end of a dry run.
  /// - Returns: the exit status.
  package func run(_ readers: [ScriptReader], showing show: @escaping HeldWrites.ShowDifferences) async -> Int32 {
    session.holdWritesBack()
    let body: @Sendable () async -> Int32 = {
      let statusOfLines = await run(inOrder: readers)
      let status = await finish(after: statusOfLines)
      return await HeldWrites(session: session).settle(after: status, show)
    }
    let task = session.script.canceller.start {
      // Even a preference of nil would make each `await` take a lock.
      session.node.executor.map { Task(executorPreference: $0, operation: body) } ?? Task(operation: body)
    }
    return await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
  }

  private func run(inOrder readers: [ScriptReader]) async -> Int32 {
    var status = ExitStatus.success
    for reader in readers where status == ExitStatus.success || session.continuesAfterError {
      do throws(ExitRequest) {
        let own = try await ScriptRunner(session: session, reader: reader).run()
        if status == ExitStatus.success { status = own }
      } catch {
        // A plain `exit` keeps the status of an earlier failure.
        guard error.isGiven || status == ExitStatus.success else { return status }
        return error.status ?? status
      }
    }
    return status
  }

  /// - Parameter status: that of the script's lines.
  private func finish(after status: Int32) async -> Int32 {
    let isDone = status == ExitStatus.success
    let jobs = session.jobs
    let script = session.script
    do {
      if isDone { await jobs.waitForPrograms() }
      if script.haltReason == nil { try await jobs.catchUp(with: session.etcd) }
      guard isDone else { return status }
      try await jobs.checkLocks(on: session.etcd)
      try jobs.check()
      return status
    } catch {
      let error = script.haltReason ?? ShellError(any: error)
      if isDone { session.console.writeErrorLine("Error: \(session.describe(error))") }
      return isDone ? error.status : status
    }
  }
}

extension Session {
  /// The input for the commands in a file.
  package func input(of reader: ScriptReader) -> any LineInput {
    ScriptInput(reader: reader, piped: script[\.piped]) { [self] in
      table.beginsCommand($0) || settings.aliases[$0] != nil
    }
  }

  var continuesAfterError: Bool { settings.keepsGoing && !settings.writes.isAtomic && script.haltReason == nil }
}
