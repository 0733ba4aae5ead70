import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellTerminal
import Synchronization

extension Command {
  private static let timeToLive = Flag.seconds(
    "ttl", default: 10, "release the lock if the client stops responding for this long")
  private static let leaderTimeToLive = Flag.seconds(
    "ttl", default: 60, "resign leadership if the client stops responding for this long")
  private static let waitLimit = Flag.duration(
    "timeout", "fail with status 4 if another client still holds the lock after this long (0 does not wait)")

  package static let lock = Command(
    "lock", group: .locks, summary: "Acquires a lock and holds it",
    parameters: [Parameter("lockname", .key), Parameter("command", .text, optional: true, repeated: true)],
    flags: [timeToLive, waitLimit],
    details: """
      Waits for the lock, runs the program, releases the lock, and exits with the program's status. The program
      receives the environment variables ETCD_LOCK_KEY and ETCD_LOCK_REV. Put -- before the program if it has flags.
      Without a program, etch prints the lock's key and holds the lock until you press Ctrl-C.

      If the lock is lost, a single `etch lock` command prints a warning and lets the program continue, like etcdctl.
      With --strict or --warnings-as-errors, at the prompt and in scripts, etch stops the program and its children.

      End the command with & to hold the lock in the background; the next command runs as soon as the lock is
      acquired. The lock is released by `unwatch` or when the session ends. A script stops if it loses the lock. If a
      program is still running under the lock when the script ends, etch waits for it to finish.
      """,
    examples: ["lock /locks/backup echo nobody else does this now", "lock /locks/backup --timeout 30s true"],
    effects: [.administers, .runsPrograms, .keepsRunning],
    except: { $0.words.count > 1 ? .keepsRunning : .runsPrograms }, output: .plain, runsInBackground: true,
    wordsMessage: "lock takes a lock name argument and an optional command to execute"
  ) { invocation in
    let contender = Contender(invocation: invocation)
    let timeToLive = invocation[timeToLive]
    let program = invocation.words.dropFirst().map(\.text)
    if program.isEmpty, invocation.wordsBeforeDashes == 1 {
      try invocation.session.warnUnlessEtcdctl(
        Warning("no program follows --, so etch only holds the lock", remedy: "add the program, or omit --"))
    }
    try await invocation.untilInterrupted {
      try await contender.acquire(as: "holding the lock", timeToLive: timeToLive) { recipe, name, lease in
        try await contender.lock(name, lease: lease, by: recipe, within: invocation.given(waitLimit))
      } then: { lock, lease in
        if program.isEmpty { return try await contender.holding(lock.key, lease, onLoss: "session expired") }
        return (.program, { try await contender.run(program, holding: lock, lease) })
      }
    }
  }

  private static let listens = Flag.bool(
    "listen", short: "l", "observe the election and print each leader, without campaigning")

  package static let elect = Command(
    "elect", group: .locks, summary: "Campaigns in a leader election, or observes it",
    parameters: [Parameter("election-name", .key), Parameter("proposal", .value, optional: true)],
    flags: [listens, leaderTimeToLive],
    details: """
      Waits until this client is elected, prints its key and proposal, and remains the leader until you press Ctrl-C.
      With -l, prints the proposal of the current leader and of every later leader. End the command with & to run it
      in the background.
      """,
    examples: ["elect /elections/leader node-a", "elect -l /elections/leader"], effects: [.administers, .keepsRunning],
    except: { .administers.when($0.flags[listens]) }, output: .plain, runsInBackground: true,
    wordsMessage: "elect takes one election name argument and an optional proposal argument"
  ) { invocation in
    let contender = Contender(invocation: invocation)
    guard invocation.words.count > 1 else {
      let name = invocation.words[0].shown
      guard invocation[listens] else {
        throw ShellError.badArguments(
          "no proposal argument but -l not set",
          plainly: "elect needs a proposal argument, or -l to observe the election")
      }
      if invocation.isBackground {
        return invocation.session.jobs.start("watching the election \(name)") { _ in
          try await contender.observeElection()
        }
      }
      return try await invocation.untilInterrupted { try await contender.observeElection() }
    }
    if invocation[listens] {
      throw ShellError.badArguments("proposal given but -l is set", at: invocation.words[1])
    }
    let proposal = Data(invocation.words[1].bytes)
    try await invocation.untilInterrupted {
      try await contender.acquire(as: "elected in", timeToLive: invocation[leaderTimeToLive]) { recipe, name, lease in
        try await recipe.campaign(
          .with {
            $0.name = name
            $0.lease = lease
            $0.value = proposal
          })
      } then: { election, lease in
        try await contender.holding(election.leader.key, lease, onLoss: "elect: session expired")
      }
    }
  }
}

/// A client in the queue of a lock or an election.
private struct Contender {
  let invocation: Invocation

  /// The work to do with a lock or an election that has been won.
  typealias Use = (role: Job.Role, run: @Sendable () async throws -> Void)

  /// Acquires the lock or leadership named by the first argument, uses it, and releases it. With a trailing `&`,
  /// it is used in the background.
  ///
  /// - Parameter title: describes the background job, before the name.
  func acquire<Turn: Sendable>(
    as title: String, timeToLive: Int64, _ wait: (LockRecipe, _ name: Data, _ lease: Int64) async throws -> Turn,
    then begin: (Turn, KeptLease) async throws -> Use
  ) async throws {
    let lease = try await KeptLease(
      invocation.etcd, timeToLive: timeToLive, endsWhenInDoubt: invocation.session.mode == .prompt)
    let use: Use
    do {
      use = try await begin(
        try await wait(LockRecipe(invocation.etcd), Data(invocation.words[0].bytes), lease.id), lease)
    } catch {
      await lease.revoke()
      guard Task.isCancelled, invocation.session.mode == .oneShot else { throw error }
      throw ShellError(
        "context canceled", cause: "interrupted while \(invocation.command.name) was waiting for its turn")
    }
    @Sendable func run() async throws {
      do {
        try await use.run()
      } catch {
        await lease.revoke()
        throw error
      }
      await lease.revoke()
    }
    guard invocation.isBackground else { return try await run() }
    invocation.session.jobs.start("\(title) \(invocation.words[0].shown)", as: use.role) { _ in try await run() }
  }

  /// Prints the key. Its use is to wait until the lease is lost, or until the user interrupts it, which is the usual
  /// end.
  func holding(_ key: Data, _ lease: KeptLease, onLoss message: String) async throws -> Use {
    let own = try await invocation.etcd.range(.with { $0.key = key })
    // `campaign` doesn't check whether the lease has ended meanwhile.
    guard let kv = own.kvs.first else { throw EtcdError.sessionExpired }
    // A lock's key has no value, and a person needs no empty line for it.
    try await invocation.show(.range(own, keysOnly: invocation.audience == .person && kv.value.isEmpty))
    invocation.console.flush()
    return (
      .holder(Fence(kv)),
      {
        try await lease.lost()
        throw ShellError(message, cause: "the session's lease could not be renewed in time")
      }
    )
  }

  /// - Parameter limit: how long to wait for another holder; nil for no limit.
  func lock(_ name: Data, lease: Int64, by recipe: LockRecipe, within limit: Duration?) async throws -> LockResponse {
    let request = LockRequest.with {
      $0.name = name
      $0.lease = lease
    }
    guard let limit else { return try await recipe.lock(request) }
    return try await withThrowingTaskGroup(of: LockResponse.self) { group in
      group.addTask { try await recipe.lock(request) }
      group.addTask {
        try await Task.sleep(for: limit)
        // A free lock is acquired even if the request takes longer than the limit.
        while true {
          if let holder = try await holder(of: name, by: recipe), holder.lease != lease {
            throw ShellError(
              "could not acquire the lock \(Quoting.quoted(name)) within \(GoValue.text(limit))",
              cause: "another client holds the lock, with the key \(Quoting.quoted(holder.key))",
              remedy: "try again later, or increase --timeout", status: ExitStatus.conditionFailed)
          }
          try await Task.sleep(for: .milliseconds(50))
        }
      }
      defer { group.cancelAll() }
      return try await group.next()!
    }
  }

  /// Locks and elections have the same queue, so the holder of a lock is its leader.
  private func holder(of name: Data, by recipe: LockRecipe) async throws -> KeyValue? {
    do {
      return try await recipe.leader(.with { $0.name = name }).kv
    } catch {
      // An empty queue is reported with this code.
      guard error.code == .unknown else { throw error }
      return nil
    }
  }

  /// Stops the program if the lock is lost. A single command lets it continue, as etcdctl does, unless it is strict.
  func run(_ program: [String], holding lock: LockResponse, _ lease: KeptLease) async throws {
    let session = invocation.session
    let name = program[0].escapingControls
    let stopsAtLoss = session.mode != .oneShot || session.settings.isStrict || session.settings.treatsWarningsAsErrors
    let isRenewed = Atomic(true)
    let owner = session.programOwner { isRenewed.load(ordering: .relaxed) }
    let policy: ChildProcess.StopPolicy = stopsAtLoss ? .standard : .withoutDeadline
    let running = Task { try await run(program, holding: lock, policy: policy, for: owner) }
    // This task isn't cancelled with the caller, because the lease must be renewed while the program shuts down.
    let watching = Task {
      guard (try? await lease.lost()) != nil else { return false }
      isRenewed.store(false, ordering: .relaxed)
      if stopsAtLoss {
        // The program may take long to end.
        if session.mode == .prompt { session.console.writeErrorLine("stopping \(name), because the lock was lost") }
        running.cancel()
      } else {
        warnOfLoss(while: name)
      }
      return true
    }
    let result = await withTaskCancellationHandler {
      await running.result
    } onCancel: {
      running.cancel()
    }
    watching.cancel()
    let isLost = await watching.value
    if case .success = result, Task.isCancelled, session.mode == .oneShot, session.program == .etch {
      session.warnAfterwards(.programWasInterrupted(status: ExitStatus.success))
    }
    guard stopsAtLoss else {
      if !isLost, session.program == .etch, (try? await isHeld(lock)) == false { warnOfLoss(while: name) }
      return try result.get()
    }
    let loss = ShellError("session expired", cause: "the lock was lost while \(program[0]) was running")
    if isLost { throw loss }
    if session.mode != .oneShot { try Task.checkCancellation() }
    try result.get()
    if try await !isHeld(lock) { throw loss }
  }

  private func isHeld(_ lock: LockResponse) async throws -> Bool {
    try await !invocation.etcd.range(.with { $0.key = lock.key }).kvs.isEmpty
  }

  private func warnOfLoss(while program: String) {
    let session = invocation.session
    guard session.program == .etch else { return }
    session.warnAfterwards(
      Warning(
        "the lock was lost while \(program) was running",
        remedy: "use `etch --strict lock …` to stop the program when this happens"))
  }

  private func run(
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
