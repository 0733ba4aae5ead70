import EtcdAPI
import Keyspace
import LineEditing
import ShellCore
import ShellInput
import ShellLanguage

/// Runs files in order as one script, and then waits for its background jobs.
package struct Script: Sendable {
  /// Work that uses the embedded node after the script has set it up, such as a program. It returns the exit status.
  package typealias FollowUp = @Sendable () async throws -> Int32

  private let session: Session
  private let checksFirst: Bool

  /// - Parameters:
  ///   - piped: standard input, if commands may read data from it.
  ///   - checksFirst: false to run files as if they were pipes, without the check before their first line.
  package init(in session: Session, piped: OneShotInput? = nil, checksFirst: Bool = true) {
    self.session = session
    self.checksFirst = checksFirst
    session.script[\.piped] = piped
  }

  /// - Parameters:
  ///   - show: prints the differences at the end of a dry run.
  ///   - followUp: runs if the script succeeds, while the script's background jobs continue.
  /// - Returns: the exit status.
  package func run(
    _ readers: [ScriptReader], showing show: @escaping HeldWrites.ShowDifferences, then followUp: FollowUp? = nil
  ) async -> Int32 {
    session.script[\.isSeed] = followUp != nil
    session.holdWritesBack()
    let body: @Sendable () async -> Int32 = {
      var statusOfLines = await run(inOrder: readers)
      let ranNoLines = session.script[\.place] == nil
      if let reader = readers.first, followUp == nil, statusOfLines == ExitStatus.success, ranNoLines {
        statusOfLines = await reportingErrors {
          try session.notePossibleMistake(Warning("\(reader.name) contains no commands, so nothing was done"))
          return ExitStatus.success
        }
      }
      let statusOfJobs = await finish(after: statusOfLines, waitsForPrograms: followUp == nil)
      let status = await HeldWrites(session: session).settle(after: statusOfJobs, show)
      guard let followUp, status == ExitStatus.success else { return status }
      session.node.seedDidRun()
      return await finish(after: reportingErrors(followUp), waitsForPrograms: false, toleratesOutage: true)
    }
    let task = session.script.canceller.start {
      // Omit `executorPreference` if there is no executor, because even passing nil makes each `await` take a lock.
      guard let executor = session.node.executor else { return Task(operation: body) }
      return Task(executorPreference: executor, operation: body)
    }
    return await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
  }

  /// Runs the script in the session of a prompt, which keeps its variables, directory and background jobs.
  package func runBeforePrompt(_ readers: [ScriptReader], interrupts: InterruptSource) async -> Int32 {
    if readers.isEmpty { return ExitStatus.success }
    let canceller = TaskCanceller<Int32, Never>()
    session.script[\.isBeforePrompt] = true
    let status = await interrupts.handling(canceller.cancel) {
      await canceller.start { Task(executorPreference: session.node.executor) { await run(inOrder: readers) } }.value
    }
    session.script[\.isBeforePrompt] = false
    if status == ExitStatus.success { session.node.seedDidRun() }
    session.change { settings in
      settings.echoes = false
      settings.writes = .direct
    }
    return status
  }

  private func reportingErrors(_ body: FollowUp) async -> Int32 {
    do {
      return try await body()
    } catch {
      return session.report(error)
    }
  }

  private func run(inOrder readers: [ScriptReader]) async -> Int32 {
    var status = checksFirst ? await ScriptCheck(before: session).run(readers) : ExitStatus.success
    for reader in readers where status == ExitStatus.success || session.continuesAfterError {
      do throws(ExitRequest) {
        let fileStatus = try await ScriptRunner(session: session, reader: reader).run()
        if status == ExitStatus.success { status = fileStatus }
      } catch {
        // A plain `exit` keeps the status of an earlier failure.
        guard error.isGiven || status == ExitStatus.success else { return status }
        return error.status ?? status
      }
    }
    return status
  }

  /// Lets background jobs catch up, checks them for failures, and returns the resulting exit status.
  ///
  /// - Parameters:
  ///   - status: the exit status so far.
  ///   - toleratesOutage: true to only warn if the jobs can't catch up. A follow-up program may be a test that passes
  ///     but leaves the cluster without a quorum.
  private func finish(after status: Int32, waitsForPrograms: Bool, toleratesOutage: Bool = false) async -> Int32 {
    let hasSucceeded = status == ExitStatus.success
    let jobs = session.jobs
    let script = session.script
    do {
      if hasSucceeded, waitsForPrograms { await jobs.waitForPrograms() }
      do throws(ShellError) {
        if script.haltReason == nil { try await jobs.catchUp(with: session.etcd) }
      } catch {
        guard toleratesOutage else { throw error }
        session.warnAfterwards(Warning(error.inOwnWords.message, cause: error.cause))
      }
      guard hasSucceeded else { return status }
      try await jobs.checkLocks(on: session.etcd)
      try jobs.check()
      return status
    } catch {
      let error = script.haltReason ?? ShellError(any: error)
      if hasSucceeded { session.console.writeErrorLine("Error: \(session.describe(error))") }
      return hasSucceeded ? error.status : status
    }
  }
}

extension Session {
  /// The input for the commands in a file.
  package func input(of reader: ScriptReader) -> any LineInput {
    ScriptInput(reader: reader, piped: script[\.piped]) { [self] in
      table.beginsCommand($0) || settings.aliases[$0] != nil || ProgramName(rawValue: $0) != nil
    }
  }
}
