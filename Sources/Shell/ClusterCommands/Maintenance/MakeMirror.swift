import Connections
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let makeMirror = Command(
    "make-mirror", group: .maintenance, summary: "Continuously mirrors keys to another cluster",
    parameters: [Parameter("destination", .endpoint)],
    flags: MirrorFlags.all,
    details: """
      Copies the existing keys to the destination cluster, then copies every change until you press Ctrl-C. Every 30
      seconds, prints the total number of keys and changes copied. Other keys in the destination cluster are not
      affected, and leases are not copied.

      If either cluster becomes unavailable, etch says so and waits. It stops when it notices that either was wiped
      or restored; see `help shell` for the limits.

      A write that has timed out can still arrive later, and undo a newer change. etch cannot tell that from the same
      change by another client, so it names the keys and stops. Without permission to read the destination, it does so
      after any write by another client, for ten minutes after such a timeout.

      With --rev, etch skips the initial copy and mirrors only the changes starting at that revision. When it ends, etch
      prints the command that resumes it. A new initial copy deletes nothing, so keys that were deleted in the meantime
      would remain in the destination.
      """,
    examples: ["make-mirror 10.0.0.9:2379 --prefix /app/ --dest-prefix /copy/"],
    effects: [.administers, .maintains, .keepsRunning],
    arityMessage: "make-mirror takes one destination argument",
    asking: { "Mirroring overwrites keys at \($0.words[0].shown) and cannot be undone. Continue?" },
    options: MirrorOptions.self
  ) { options, invocation in
    let destination = try await openDestination(at: options.endpoints, invocation)
    let mirror = Mirror(
      from: invocation.etcd, options.prefix, startingAt: options.startRevision, to: destination,
      options.destinationPrefix, operationsMax: options.operationsMax,
      sourceOutage: invocation.outage("cannot read from the source", endingWith: "reading from the source again"),
      destinationOutage: invocation.outage(
        "cannot write to the destination", endingWith: "writing to the destination again"))
    var failure: (any Error)?
    do {
      try await informIfSourceIsBehind(options.startRevision, invocation)
      try await invocation.untilInterrupted { try await runAndMonitor(mirror, invocation) }
    } catch {
      failure = error
    }
    if let lateWrite = await checkDestinationAtEnd(of: mirror) {
      // Only one error can end the command, and none is shown after an interruption.
      if failure == nil, !Task.isCancelled {
        failure = lateWrite
      } else {
        invocation.console.writeErrorLine(Warning.label + invocation.session.describe(lateWrite))
      }
    }
    await destination.close()
    try MirrorEnding(mirror: mirror, invocation: invocation).report(failure)
  }
}

private func openDestination(at endpoints: [String], _ invocation: Invocation) async throws -> any Etcd {
  let session = invocation.session
  var connection = session.connection.keepingOnlyTimeoutsAndReporting()
  connection.endpoints = endpoints
  connection.certificateFile = invocation.given(MirrorFlags.certificateFile)
  connection.keyFile = invocation.given(MirrorFlags.keyFile)
  connection.caFile = invocation.given(MirrorFlags.caFile)
  connection.allowsPlaintext = invocation[MirrorFlags.allowsPlaintext]
  if !invocation[MirrorFlags.user].isEmpty {
    connection.setUser(invocation[MirrorFlags.user], password: invocation.given(MirrorFlags.password))
  }
  if let user = connection.user, connection.password == nil {
    connection.password = try await session.input.nextSecret(prompt: "Destination Password: ")
    if connection.password == nil {
      throw ShellError.badArguments(
        "no password was provided for user \(user)", remedy: "pass --dest-password, or use `--dest-user NAME:PASSWORD`")
    }
  }
  let destination = try session.open(connection).etcd
  if let context = await session.readOnlyContext(guarding: destination) {
    await destination.close()
    throw ShellError(
      "the destination is the cluster of the read-only context \(context)",
      remedy: "to write to that cluster anyway, run `etch make-mirror` outside this session",
      status: ExitStatus.unsupported,
      at: invocation.words[0])
  }
  return destination
}

/// Tells the user if `--rev` is beyond the source's next revision, a sign that the source was wiped or restored.
private func informIfSourceIsBehind(_ start: Int64, _ invocation: Invocation) async throws {
  guard start > 1, let revision = try? await invocation.etcd.currentRevision(), revision + 1 < start else { return }
  try invocation.session.notePossibleMistake(
    Warning(
      "the source is only at revision \(revision), so no change before revision \(start) is copied",
      remedy: "if the source was wiped or restored, omit --rev"))
}

/// Runs the mirror, checks that the destination has not lost any of its changes, and prints its progress.
private func runAndMonitor(_ mirror: Mirror, _ invocation: Invocation) async throws {
  try await withThrowingTaskGroup(of: Void.self) { group in
    group.addTask { try await mirror.run() }
    group.addTask {
      while true {
        try await Task.sleep(for: .seconds(5))
        try await mirror.checkDestination()
        try await mirror.checkLateWrites()
      }
    }
    group.addTask {
      while true {
        try await Task.sleep(for: .seconds(30))
        invocation.report(["keys": .count(mirror.count)]) { invocation.console.writeLine("\(mirror.count)") }
        invocation.console.flush()
      }
    }
    defer { group.cancelAll() }
    try await group.next()
  }
}

/// Checks the destination a last time, which clears the resume revision if it was wiped or restored.
///
/// - Returns: the error for a late write, if there may have been one.
private func checkDestinationAtEnd(of mirror: Mirror) async -> ShellError? {
  guard mirror.count > 0 else { return nil }
  // Use a new task, because the current task may have been cancelled.
  return await Task {
    await CommandTimeout.$current.withValue(.seconds(1)) { () -> ShellError? in
      do {
        try await mirror.checkDestination()
        try await mirror.checkLateWrites(isLast: true)
        return nil
      } catch {
        return error as? ShellError
      }
    }
  }.value
}
