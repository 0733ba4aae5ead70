import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let makeMirror = Command(
    "make-mirror", group: .maintenance, summary: "Copies keys to another cluster, and then their changes",
    parameters: [Parameter("destination", .endpoint)],
    flags: MirrorFlags.all,
    details: """
      Copies every key, and then every change, until Ctrl-C. Prints the number of copies every 30 seconds. Leaves
      other keys at the destination alone, and does not copy leases.

      With --rev, copies only the changes from that revision on.
      """,
    examples: ["make-mirror 10.0.0.9:2379 --prefix /app/ --dest-prefix /copy/"],
    effects: [.administers, .keepsRunning],
    wordsMessage: "make-mirror takes one destination argument",
    asking: { "this overwrites keys at \($0.words[0].shown), where undo does not reach. continue?" }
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
      operationsMax: operationsMax)
    do {
      try await invocation.untilInterrupted { try await follow(mirror, invocation) }
    } catch {
      await destination.close()
      throw error
    }
    await destination.close()
  }
}

private enum MirrorFlags {
  static let prefix = Flag.key("prefix", "copy only the keys with this prefix")
  static let revision = Flag.integer("rev", "copy the changes from this revision on, and not the existing keys")
  static let operationsMax = Flag.integer(
    "max-txn-ops", default: Int64(ChangeWriter.defaultOperationsMax), "how many operations a transaction may have")
  static let destinationPrefix = Flag.key(
    "dest-prefix", "replace the prefix by this one at the destination")
  static let noDestinationPrefix = Flag.bool(
    "no-dest-prefix", "leave the prefix out at the destination")
  static let certificateFile = Flag.file(
    "dest-cert", "like --cert, for the destination")
  static let keyFile = Flag.file("dest-key", "like --key, for the destination")
  static let caFile = Flag.file(
    "dest-cacert", "like --cacert, for the destination")
  static let allowsPlaintext = Flag.bool(
    "dest-insecure-transport", default: true, "allow a connection without TLS to the destination")
  static let user = Flag.secret(
    .account, "dest-user", "like --user, for the destination")
  static let password = Flag.secret(.password, "dest-password", "like --password, for the destination")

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
    throw ShellError.badArguments("no endpoint in \"\(word.shown)\"", at: word)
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
        "user \(user) has no password", remedy: "give --dest-user \(user):PASSWORD or --dest-password")
    }
  }
  let destination = try session.open(connection).etcd
  if let context = await session.readOnlyContext(guarding: destination) {
    await destination.close()
    throw ShellError(
      "the destination is the cluster of the read-only context \(context)",
      remedy: "if that is meant, run `etch make-mirror` outside this session", status: ExitStatus.badFeature,
      at: word)
  }
  return destination
}

/// Runs the mirror, and prints its progress.
private func follow(_ mirror: Mirror, _ invocation: Invocation) async throws {
  try await withThrowingTaskGroup(of: Void.self) { group in
    group.addTask { try await mirror.run() }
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
