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

      With --rev, etch skips the initial copy and mirrors only the changes starting at that revision. When it ends, etch
      prints the command that resumes it. A new initial copy deletes nothing, so keys that were deleted in the meantime
      would remain in the destination.
      """,
    examples: ["make-mirror 10.0.0.9:2379 --prefix /app/ --dest-prefix /copy/"],
    effects: [.administers, .maintains, .keepsRunning],
    wordsMessage: "make-mirror takes one destination argument",
    asking: { "Mirroring overwrites keys at \($0.words[0].shown) and cannot be undone. Continue?" }
  ) { invocation in
    let prefix = invocation[MirrorFlags.prefix]
    var destinationPrefix = invocation[MirrorFlags.destinationPrefix]
    if invocation[MirrorFlags.noDestinationPrefix] {
      if !destinationPrefix.isEmpty {
        throw ShellError.badArguments(
          "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one",
          at: invocation.word(of: MirrorFlags.noDestinationPrefix))
      }
    } else if destinationPrefix.isEmpty {
      destinationPrefix = prefix
    }
    let start = try invocation.count(MirrorFlags.revision)
    let operationsMax = Int(clamping: invocation[MirrorFlags.operationsMax])
    guard operationsMax > 0 else {
      throw ShellError.badArguments(
        "--max-txn-ops must be 1 or more", at: invocation.word(of: MirrorFlags.operationsMax))
    }
    let destination = try await openDestination(invocation)
    let mirror = Mirror(
      from: invocation.etcd, prefix, startingAt: start, to: destination, destinationPrefix,
      operationsMax: operationsMax,
      sourceOutage: invocation.outage("cannot read from the source", endingWith: "reading from the source again"),
      destinationOutage: invocation.outage(
        "cannot write to the destination", endingWith: "writing to the destination again"))
    var failure: (any Error)?
    do {
      if start > 1 { try await noteIfAhead(start, invocation) }
      try await invocation.untilInterrupted { try await follow(mirror, invocation) }
    } catch let error as Mirror.DestinationError {
      failure = explained(error.reason, atDestination: invocation.words[0].shown)
    } catch {
      failure = error
    }
    // In its own task, because this one may have been cancelled.
    await Task {
      await CommandTimeout.$current.withValue(.seconds(1)) {
        if mirror.count > 0 { try? await mirror.checkDestination() }
      }
    }.value
    await destination.close()
    let advice = adviceForRestart(of: mirror, invocation)
    // The error of an interrupted command isn't shown.
    guard let failure, !Task.isCancelled else {
      if let advice {
        invocation.inform((invocation.audience.hasPerson ? "\n" : "") + advice.text, run: advice.commands)
      }
      return try Task.checkCancellation()
    }
    guard let advice else { throw failure }
    var error = ShellError(any: failure)
    // The source's remedies, such as a later revision, don't help a mirror that cannot resume.
    if advice.commands.isEmpty, failure is EtcdError { error.remedy = nil }
    error.remedy = [error.remedy, advice.text].compactMap(\.self).joined(separator: "; ")
    error.commands += advice.commands
    throw error
  }
}

private enum MirrorFlags {
  static let prefix = Flag.key("prefix", "copy only the keys with this prefix")
  static let revision = Flag.integer("rev", "skip the initial copy, and mirror the changes starting at this revision")
  static let operationsMax = Flag.integer(
    "max-txn-ops", default: Int64(ChangeWriter.defaultOperationsMax),
    "maximum number of operations per transaction in the destination cluster")
  static let destinationPrefix = Flag.key(
    "dest-prefix", "replace the source prefix with this prefix in the destination cluster")
  static let noDestinationPrefix = Flag.bool(
    "no-dest-prefix", "remove the source prefix from the keys in the destination cluster")
  static let certificateFile = Flag.file(
    "dest-cert", "TLS client certificate for the destination cluster")
  static let keyFile = Flag.file("dest-key", "private key of the client certificate for the destination cluster")
  static let caFile = Flag.file(
    "dest-cacert", "CA bundle for verifying the destination cluster's certificates")
  static let allowsPlaintext = Flag.bool(
    "dest-insecure-transport", default: true, "allow connecting to the destination cluster without TLS")
  static let user = Flag.secret(
    .account, "dest-user", "user for the destination cluster, as NAME or NAME:PASSWORD")
  static let password = Flag.secret(.password, "dest-password", "password for the destination cluster")

  static let all = Flag.list(
    prefix, revision, operationsMax, destinationPrefix, noDestinationPrefix, certificateFile, keyFile, caFile,
    allowsPlaintext, user,
    password)
}

private func openDestination(_ invocation: Invocation) async throws -> any Etcd {
  let session = invocation.session
  let word = invocation.words[0]
  var connection = session.connection.withoutCredentials()
  connection.endpoints = Connection.endpoints(in: word.text)
  if connection.endpoints.isEmpty {
    throw ShellError.badArguments("the destination \"\(word.shown)\" does not contain an endpoint", at: word)
  }
  connection.certificateFile = invocation.given(MirrorFlags.certificateFile)
  connection.keyFile = invocation.given(MirrorFlags.keyFile)
  connection.caFile = invocation.given(MirrorFlags.caFile)
  connection.allowsPlaintext = invocation[MirrorFlags.allowsPlaintext]
  if !invocation[MirrorFlags.user].isEmpty { connection.setUser(invocation[MirrorFlags.user]) }
  connection.password = invocation.given(MirrorFlags.password) ?? connection.password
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
      at: word)
  }
  return destination
}

/// Replaces the usual remedy, whose flags and commands would apply to the source.
private func explained(_ reason: EtcdError, atDestination destination: String) -> ShellError {
  var error = ShellError(reason)
  error.cause = ["cannot write to the destination \(destination)", reason.cause].compactMap(\.self).joined(
    separator: ": ")
  error.commands = []
  if reason.is(.noSpace) {
    error.remedy = "connect to the destination, and free space there with `fix nospace`"
  } else if reason.is(.userEmpty, .authFailed, .permissionDenied) {
    error.remedy = "check --dest-user and --dest-password, and that this user may write the keys in the destination"
  } else if reason.connectionProblem == .certificate || reason.connectionProblem == .protocolMismatch {
    error.remedy = "check the destination's scheme and port, and --dest-cacert, --dest-cert and --dest-key"
  } else if !reason.isTooLarge {
    error.remedy = "check the destination's address, and run `status` there"
  }
  return error
}

/// A revision from an earlier mirror may belong to a history that no longer exists.
private func noteIfAhead(_ start: Int64, _ invocation: Invocation) async throws {
  guard let revision = try? await invocation.etcd.currentRevision(), revision + 1 < start else { return }
  try invocation.session.notePossibleMistake(
    Warning(
      "the source is only at revision \(revision), so no change before revision \(start) is copied",
      remedy: "if the source was wiped or restored, omit --rev"))
}

/// Says how to continue after the mirror has ended; nil if the same command will do.
private func adviceForRestart(
  of mirror: Mirror, _ invocation: Invocation
) -> (text: String, commands: [SuggestedCommand])? {
  if invocation.audience == .etcdctl { return nil }
  guard let revision = mirror.resumeRevision else {
    guard mirror.count > 0 || mirror.start > 1 else { return nil }
    let text = """
      the mirror cannot resume. To copy all keys again, run it without --rev; that deletes nothing, so keys that the \
      source no longer has remain in the destination
      """
    return (text, [])
  }
  var command: SuggestedCommand = "make-mirror \(invocation.words[0].bytes) --rev \(revision)"
  for flag in [MirrorFlags.prefix, MirrorFlags.destinationPrefix] {
    guard let key = invocation.given(flag) else { continue }
    command = "\(command) \(syntax: flag.spelling) \(invocation.argument(forKey: key))"
  }
  for flag in [MirrorFlags.noDestinationPrefix, MirrorFlags.allowsPlaintext] {
    if let isOn = invocation.given(flag) {
      command = "\(command) \(syntax: flag.spelling)\(syntax: isOn ? "" : "=false")"
    }
  }
  for flag in [MirrorFlags.certificateFile, MirrorFlags.keyFile, MirrorFlags.caFile] {
    if let path = invocation.given(flag) { command = "\(command) \(syntax: flag.spelling) \(path)" }
  }
  if let limit = invocation.given(MirrorFlags.operationsMax) { command = "\(command) --max-txn-ops \(limit)" }
  // Without the password, the command asks for it.
  if let user = invocation.given(MirrorFlags.user) { command = "\(command) --dest-user \(user.prefix { $0 != ":" })" }
  return ("the mirror can resume where it stopped", [command])
}

/// Runs the mirror, and prints its progress.
private func follow(_ mirror: Mirror, _ invocation: Invocation) async throws {
  try await withThrowingTaskGroup(of: Void.self) { group in
    group.addTask { try await mirror.run() }
    group.addTask {
      while true {
        try await Task.sleep(for: .seconds(5))
        try await mirror.checkDestination()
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
