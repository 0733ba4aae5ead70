import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// A client in the queue of a lock or an election.
struct Contender: Sendable {
  let invocation: Invocation

  /// The work to do after winning a lock or an election, and the role that it has as a background job.
  typealias HolderWork = (role: Job.Role, run: @Sendable () async throws -> Void)

  /// Acquires the lock or leadership named by the first argument, does the work, and releases it. If the command ends
  /// with `&`, the work runs as a background job.
  ///
  /// `wait` joins the queue, and returns a `Turn` on reaching its head. `begin` then prepares the work to do. `title`
  /// is the start of the background job's description, as in "holding the lock".
  func acquire<Turn: Sendable>(
    as title: String, running program: [String] = [], timeToLive: Int64,
    _ wait: @escaping @Sendable (LockRecipe, _ name: Data, KeptLease) async throws -> Turn,
    then begin: (Turn, KeptLease) async throws -> HolderWork
  ) async throws {
    let lease = try await KeptLease(invocation.etcd, timeToLive: timeToLive)
    let work: HolderWork
    do {
      work = try await begin(try await waitForTurn(on: lease, wait), lease)
    } catch {
      await lease.revoke()
      guard Task.isCancelled, invocation.session.mode == .oneShot else { throw error }
      throw ShellError(
        "context canceled", cause: "interrupted while \(invocation.command.name) was waiting for its turn")
    }
    @Sendable func runAndRelease() async throws {
      do {
        try await work.run()
      } catch {
        await lease.revoke()
        throw error
      }
      await lease.revoke()
    }
    guard invocation.isBackground else { return try await runAndRelease() }
    let jobTitle = "\(title) \(Quoting.name(invocation.words[0].bytes))" + invocation.jobSuffix(running: program)
    invocation.session.jobs.start(jobTitle, as: work.role) { _ in try await runAndRelease() }
  }

  /// Waits to reach the head of the queue. An outage doesn't end the wait, unless the lease turns out to have expired.
  private func waitForTurn<Turn: Sendable>(
    on lease: KeptLease, _ wait: @escaping @Sendable (LockRecipe, _ name: Data, KeptLease) async throws -> Turn
  ) async throws -> Turn {
    let name = Data(invocation.words[0].bytes)
    let recipe = LockRecipe(invocation.etcd)
    return try await invocation.waiting {  // The first closure tells the user what a long wait is for.
      guard let holder = try await holder(of: name, by: recipe), holder.lease != lease.id else { return nil }
      let isSecret = invocation.secretPolicy.hides(holder.value, named: [], on: .content)
      let proposal = holder.value.isEmpty || isSecret ? "" : " (\(Quoting.quoted(holder.value).truncated(to: 40)))"
      return "waiting for \(Quoting.name(name)), which is held by \(Quoting.name(holder.key))\(proposal)"
    } _: {
      try await firstResult {
        let turn = try await wait(recipe, name, lease)
        try await lease.waitUntilCertain()
        return turn
      } or: {
        try await lease.waitUntilGone()
        throw EtcdError.sessionExpired.explained(
          cause: "this client's lease ended while it was waiting", remedy: "run the command again")
      }
    }
  }

  /// Waits until the lock may be lost, as its key was deleted or its lease may have expired. Returns the cause.
  private func waitForLoss(of key: Data, on lease: KeptLease) async throws -> String {
    try await firstResult {
      try await lease.waitForLoss()
      return "the session's lease could not be renewed in time"
    } or: {
      // Tell the user if the cluster was wiped or restored. Hide outages, which the other task detects by the lease.
      let observer = Observer<WatchReport> { [show = WatchStream.observer] report in
        if case .historyWentBack = report { show?(report) }
      }
      try await WatchStream.$observer.withValue(observer) { try await waitUntilDeleted(key) }
      return "the key \(Quoting.name(key)) was deleted, or its lease was revoked"
    }
  }

  private func waitUntilDeleted(_ key: Data) async throws {
    // The delay avoids a read and a watch for programs that finish quickly.
    try await Task.sleep(for: .milliseconds(100))
    while true {
      do throws(EtcdError) {
        let found = try await invocation.etcd.range(.with { $0.key = key })
        if found.kvs.isEmpty { return }
        try await LockRecipe(invocation.etcd).waitForDeletion(of: key, from: found.header.revision + 1)
      } catch {
        // Retry. During an outage, `waitForLoss` still detects the loss through the lease.
        if !error.is(.historyWentBack) { try await Task.sleep(for: .seconds(1)) }
      }
    }
  }

  /// Prints the lock's key, and returns work that holds the lock until it is lost or the user interrupts it.
  func holding(_ key: Data, _ lease: KeptLease, onLoss message: String) async throws -> HolderWork {
    let response = try await invocation.etcd.range(.with { $0.key = key })
    // The key is gone if the lease ended during the wait. An election's `campaign` call doesn't detect that.
    guard let kv = response.kvs.first else { throw EtcdError.sessionExpired }
    // A lock's key has an empty value. For a person, omit the empty line that the value would print.
    try await invocation.show(.range(response, keysOnly: invocation.personReadsResults && kv.value.isEmpty))
    invocation.console.flush()
    return (
      .holder(Fence(kv)),
      { throw ShellError(message, cause: try await waitForLoss(of: key, on: lease)) }
    )
  }

  /// Acquires the lock, waiting at most `limit` for another holder to release it; nil means no limit.
  func lock(_ name: Data, lease: KeptLease, by recipe: LockRecipe, within limit: Duration?) async throws -> LockResponse
  {
    let request = LockRequest.with {
      $0.name = name
      $0.lease = lease.id
    }
    guard let limit else { return try await recipe.lock(request) }
    let deadline = ContinuousClock.now + limit
    let message = "could not acquire the lock \(invocation.quoted(name)) within \(GoValue.text(limit))"
    let lock: LockResponse
    do {
      lock = try await recipe.lock(request, until: deadline)
    } catch {
      guard error.is(.lockIsHeld) else { throw error }
      var cause = "another client holds the lock"
      if let holder = try? await holder(of: name, by: recipe) { cause += ", with the key \(Quoting.name(holder.key))" }
      throw ShellError(
        message, cause: cause, remedy: "try again later, or increase --timeout", status: ExitStatus.conditionFailed)
    }
    // After an outage, the lock is safe to use only once its lease is renewed. Wait for the renewal until the deadline,
    // but at least for as long as one request may take.
    let renewalDeadline = max(deadline, .now + (CommandTimeout.current ?? invocation.session.connection.commandTimeout))
    try await firstResult {
      try await lease.waitUntilCertain()
    } or: {
      try await Task.sleep(until: renewalDeadline)
      throw ShellError(message, cause: "the session's lease could not be renewed in time")
    }
    return lock
  }

  /// The holder's key; nil if the lock is free. Locks and elections use the same queue, so this asks for the leader.
  private func holder(of name: Data, by recipe: LockRecipe) async throws -> KeyValue? {
    do {
      return try await recipe.leader(.with { $0.name = name }).kv
    } catch {
      // An empty queue is reported with this code.
      guard error.code == .unknown else { throw error }
      return nil
    }
  }

  /// Runs a program, and stops it if the lock is lost. Under the name etcdctl, it lets the program continue.
  func run(_ program: [String], holding lock: LockResponse, _ lease: KeptLease) async throws {
    let session = invocation.session
    let isStillHeld = Atomic(true)
    let owner = session.programOwner { isStillHeld.load(ordering: .relaxed) }
    let policy: ChildProcess.StopPolicy = session.mode == .oneShot ? .patientWhileLocked : .standard
    if session.program != .etch, session.mode == .oneShot {
      return try await runChildProcess(program, holding: lock, policy: policy, for: owner)
    }
    let programTask = Task { try await runChildProcess(program, holding: lock, policy: policy, for: owner) }
    // This task returns true if the lock is lost. It isn't cancelled with the caller, because the lock may be lost
    // while the program shuts down.
    let lossMonitor = Task {
      guard (try? await waitForLoss(of: lock.key, on: lease)) != nil else { return false }
      isStillHeld.store(false, ordering: .relaxed)
      // Report the loss now, since the program may be slow to exit.
      if session.mode == .prompt {
        session.console.writeErrorLine("stopping \(program[0].escapingControls), because the lock was lost")
      }
      programTask.cancel()
      return true
    }
    let result = await withTaskCancellationHandler {
      await programTask.result
    } onCancel: {
      programTask.cancel()
    }
    lossMonitor.cancel()
    let loss = ShellError("session expired", cause: "the lock was lost while \(program[0]) was running")
    if await lossMonitor.value { throw loss }
    if session.mode != .oneShot { try Task.checkCancellation() }
    try result.get()
    // A one-shot `etch lock` reports success after a signal, if the program has exited with 0.
    if Task.isCancelled { session.warnAfterwards(.programWasInterrupted(status: ExitStatus.success)) }
    // Read the key once more, even after a signal, because the watch may have missed a loss at the last moment.
    if try await !exists(lock.key, on: lease) { throw loss }
  }

  /// Retries for as long as the lease lasts, because the program may have restarted the only endpoint.
  private func exists(_ key: Data, on lease: KeptLease) async throws -> Bool {
    while true {
      do {
        return try await !Task { try await invocation.etcd.range(.with { $0.key = key }) }.value.kvs.isEmpty
      } catch let error as EtcdError where error.isUnavailableOrTimeout && lease.isCertain && !Task.isCancelled {
        try? await Task.sleep(for: .milliseconds(100))
      }
    }
  }

  private func runChildProcess(
    _ program: [String], holding lock: LockResponse, policy: ChildProcess.StopPolicy, for owner: ChildProcess.Owner
  ) async throws {
    let status = try await invocation.run(
      program,
      adding: [
        ("ETCD_LOCK_KEY", String(decoding: lock.key, as: UTF8.self)), ("ETCD_LOCK_REV", "\(lock.header.revision)"),
      ], policy: policy, for: owner)
    if status != 0 { throw ShellError("exit status \(status)", status: status) }
  }

  /// Prints the current leader, and every new one.
  func observeElection() async throws {
    var leaders = LockRecipe(invocation.etcd).observe(.with { $0.name = Data(invocation.words[0].bytes) })
    defer { leaders.cancel() }
    while true {
      try await invocation.show(.range(try await leaders.next()))
      invocation.console.flush()
    }
  }
}

/// Runs two tasks until one of them ends, and cancels the other.
private func firstResult<Value: Sendable>(
  of one: @escaping @Sendable () async throws -> Value, or other: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await withThrowingTaskGroup(of: Value.self) { group in
    group.addTask(operation: one)
    group.addTask(operation: other)
    defer { group.cancelAll() }
    return try await group.next()!
  }
}
