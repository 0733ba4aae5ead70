import Essentials
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  private static let timeToLive = Flag.seconds(
    "ttl", default: 10, "release the lock if the client stops responding for this long")
  private static let leaderTimeToLive = Flag.seconds(
    "ttl", default: 60, "resign leadership if the client stops responding for this long")
  private static let waitLimit = Flag.duration(
    "timeout", "fail with status 4 if another client still holds the lock after this long (0 does not wait)")

  package static let lock = Command(
    "lock", group: .locks, summary: "Acquires a lock and holds it",
    parameters: [
      Parameter("lockname", .key).naming(.lock), Parameter("command", .text, optional: true, repeated: true),
    ],
    flags: [timeToLive, waitLimit],
    details: """
      Waits for the lock, runs the program, releases the lock, and exits with the program's status. The program
      receives the environment variables ETCD_LOCK_KEY and ETCD_LOCK_REV. Put -- before the program if it has flags.
      Without a program, etch prints the lock's key and holds the lock until you press Ctrl-C.

      The lock is lost if its key is deleted, or if its lease can't be renewed for a whole TTL. etch then stops the
      program and its children, and fails. They are also killed if etch itself is killed. Under the name etcdctl, the
      program continues in both cases.

      End the command with & to hold the lock in the background; the next command runs as soon as the lock is
      acquired. The lock is released by `unwatch` or when the session ends. A script stops if it loses the lock. If a
      program is still running under the lock when the script ends, etch waits for it to finish.
      """,
    examples: ["lock /locks/backup echo nobody else does this now", "lock /locks/backup --timeout 30s true"],
    effects: [.administers, .runsPrograms, .keepsRunning],
    // Removes the effect that doesn't apply. With a program, the command ends when the program does. Without a program,
    // it only holds the lock.
    except: { $0.words.count > 1 ? .keepsRunning : .runsPrograms }, output: .plain, runsInBackground: true,
    arityMessage: "lock takes a lock name argument and an optional command to execute"
  ) { invocation in
    let contender = Contender(invocation: invocation)
    let timeToLive = invocation[timeToLive]
    let program = invocation.words.dropFirst().map(\.text)
    if program.isEmpty, invocation.wordsBeforeDashes == 1, invocation.session.program == .etch {
      throw ShellError.badArguments(
        "no program follows --", remedy: "add the program, or omit -- to only hold the lock")
    }
    try await invocation.untilInterrupted {
      try await contender.acquire(as: "holding the lock", running: program, timeToLive: timeToLive) {
        recipe, name, lease in
        try await contender.lock(name, lease: lease, by: recipe, within: invocation.given(waitLimit))
      } then: { lock, lease in
        if program.isEmpty { return try await contender.holding(lock.key, lease, onLoss: "session expired") }
        return (.program, { try await contender.run(program, holding: lock, lease) })
      }
    }
  }

  fileprivate static let listens = Flag.bool(
    "listen", short: "l", "observe the election and print each leader, without campaigning")

  package static let elect = Command(
    "elect", group: .locks, summary: "Campaigns in a leader election, or observes it",
    parameters: [Parameter("election-name", .key).naming(.lock), Parameter("proposal", .value, optional: true)],
    flags: [listens, leaderTimeToLive],
    details: """
      Waits until this client is elected, prints its key and proposal, and remains the leader until you press Ctrl-C.
      With -l, prints the proposal of the current leader and of every later leader. End the command with & to run it
      in the background.
      """,
    examples: ["elect /elections/leader node-a", "elect -l /elections/leader"], effects: [.administers, .keepsRunning],
    except: { .administers.when($0.flags[listens]) }, output: .plain, runsInBackground: true,
    arityMessage: "elect takes one election name argument and an optional proposal argument", options: ElectOptions.self
  ) { options, invocation in
    let contender = Contender(invocation: invocation)
    guard case .campaign(let proposal) = options else {
      let name = invocation.words[0].shown
      if invocation.isBackground {
        return invocation.session.jobs.start("watching the election \(name)") { _ in
          try await contender.observeElection()
        }
      }
      return try await invocation.untilInterrupted { try await contender.observeElection() }
    }
    try await invocation.untilInterrupted {
      try await contender.acquire(as: "elected in", timeToLive: invocation[leaderTimeToLive]) { recipe, name, lease in
        try await recipe.campaign(
          .with {
            $0.name = name
            $0.lease = lease.id
            $0.value = proposal
          })
      } then: { election, lease in
        try await contender.holding(election.leader.key, lease, onLoss: "elect: session expired")
      }
    }
  }
}

private enum ElectOptions: CommandOptions {
  case observe
  case campaign(proposal: Data)

  init(_ arguments: some Arguments) throws {
    switch (arguments[Command.listens], arguments.words.dropFirst().first) {
    case (true, nil): self = .observe
    case (false, let proposal?): self = .campaign(proposal: Data(proposal.bytes))
    case (true, let proposal?): throw ShellError.badArguments("proposal given but -l is set", at: proposal)
    case (false, nil):
      throw ShellError.badArguments(
        "elect needs a proposal argument, or -l to observe the election"
      ).copyingEtcdctl("no proposal argument but -l not set")
    }
  }
}
