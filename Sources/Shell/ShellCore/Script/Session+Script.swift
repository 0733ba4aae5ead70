import EtcdAPI
import Keyspace
import ShellLanguage

extension Session {
  /// Runs files in order as one script, and waits for what it has started.
  ///
  /// - Parameters:
  ///   - piped: standard input, if commands may read data from it.
  ///   - show: prints the differences at the end of a dry run.
  /// - Returns: the exit status.
  package func run(script readers: [ScriptReader], piped: OneShotInput? = nil, showing show: @escaping ShowDifferences)
    async -> Int32
  {
    holdWritesBack()
    script[\.piped] = piped
    let body: @Sendable () async -> Int32 = { [self] in
      await settleWrites(after: await finish(after: await run(inOrder: readers)), show)
    }
    let task = script.canceller.start {
      // Even a preference of nil would make each `await` take a lock.
      node.executor.map { Task(executorPreference: $0, operation: body) } ?? Task(operation: body)
    }
    return await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
  }

  private func run(inOrder readers: [ScriptReader]) async -> Int32 {
    var status = ExitStatus.success
    for reader in readers where status == ExitStatus.success || continuesAfterError {
      do throws(ExitRequest) {
        let own = try await ScriptRunner(session: self, reader: reader).run()
        if status == ExitStatus.success { status = own }
      } catch {
        return error.isGiven || status == ExitStatus.success ? error.status ?? status : status
      }
    }
    return status
  }

  /// The input for the commands in a file.
  package func input(of reader: ScriptReader) -> any LineInput {
    ScriptInput(reader: reader, piped: script[\.piped]) { [self] word in
      let name = table.fullFirst(word)
      return table[name] != nil || !table.family(name).isEmpty || settings.aliases[word] != nil
    }
  }

  var continuesAfterError: Bool { settings.keepsGoing && !settings.isAtomic && script.haltReason == nil }

  /// - Parameter status: that of the script's lines.
  private func finish(after status: Int32) async -> Int32 {
    let isDone = status == ExitStatus.success
    do {
      if isDone { await jobs.waitForPrograms() }
      if script.haltReason == nil { try await jobs.catchUp(with: etcd) }
      guard isDone else { return status }
      try await checkLocks()
      try checkJobs()
      return status
    } catch {
      let error = script.haltReason ?? ShellError(any: error)
      if isDone { console.writeErrorLine("Error: \(error.text(forPerson: isForPerson))") }
      return isDone ? error.status : status
    }
  }

  /// Throws if the script was halted, or if a job has failed since the last call.
  func checkJobs() throws(ShellError) {
    if let failure = script.haltReason ?? jobs.takeFailure() { throw failure }
  }

  /// Asks the server whether the script still holds its locks.
  func checkLocks() async throws {
    do {
      try await (fenced(etcd) as? FencedEtcd)?.check()
    } catch {
      // After `auth enable` without a user, only the jobs can notice a loss, when they renew their leases.
      if !error.isMissingUser { throw error }
    }
  }

  /// A node that takes writes only while the script holds its locks.
  func fenced(_ etcd: any Etcd) -> any Etcd {
    let holders = jobs.holders
    if holders.isEmpty { return etcd }
    return FencedEtcd(etcd, fences: holders.compactMap(\.fence)) { [script] lost in
      for job in holders where job.fence?.key == lost.key { script.halt(because: job.loss) }
    }
  }
}
