import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static let within = Flag.duration("within", "try again until it holds, for this long")
  private static let fails = Flag.beforeCommand("fails", "expect the command that follows to fail")

  package static let assertion = Command(
    "assert", group: .keys, summary: "Fails unless a comparison holds",
    parameters: [Parameter("comparison", .text, repeated: true)], flags: [within, fails],
    details: """
      Takes the comparisons of txn, joined by and: version, create, mod, value or lease; =, !=, < or >. A missing key has
      the version 0, and no value that could be compared. Prints nothing if they hold. Otherwise shows what it found, and
      fails with exit status 4.

      With --fails, the rest of the line is a command, and the assertion holds if that fails. A mistake in the command
      itself, such as an unknown flag, stays an error.
      """,
    examples: [
      "put /app/port 8080", "assert value(/app/port) = 8080 and version(/app/old) = 0",
      "assert mod(/app/port) > 1 --within 5s", "assert --fails put /app/port 1 --if-absent",
    ]
  ) { invocation in
    // An overlay shows no changes, so there is nothing to wait for.
    let limit = invocation.session.settings.holdsWritesBack ? .zero : invocation[within]
    if invocation[fails] { return try await retrying(for: limit) { try await invocation.expectFailure() } }
    let comparisons = try OneLineTransaction.comparisons(in: invocation.words[...], after: invocation.words[0]).map {
      (compare: invocation.fromHere(try Comparison.parse($0)), word: $0.first)
    }
    try await retrying(for: limit) {
      do {
        guard let (index, text, found) = try await invocation.firstUnmet(of: comparisons.map(\.compare)) else {
          return nil
        }
        return ShellError(
          "assertion failed: \(text)", cause: found, status: ExitStatus.badFeature, at: comparisons[index].word)
      } catch let error as EtcdError where error.isSilence && limit > .zero {
        // The cluster may be electing a leader.
        return ShellError(error)
      }
    }
  }

  /// - Parameter attempt: returns the reason why the assertion doesn't hold; nil if it does.
  private static func retrying(for limit: Duration, _ attempt: () async throws -> ShellError?) async throws {
    let end = ContinuousClock.now + limit
    var pause = Duration.milliseconds(10)
    while let failure = try await attempt() {
      let rest = end - .now
      guard rest > .zero else { throw failure.rewording { limit > .zero ? "\($0), for \(GoValue.text(limit))" : $0 } }
      try await Task.sleep(for: min(pause, rest))
      pause = min(pause * 2, .milliseconds(200))
    }
  }
}

extension Invocation {
  fileprivate func expectFailure() async throws -> ShellError? {
    let statement = Statement(words: words, tail: tail)
    // The session's own refusals say nothing about the cluster.
    let parsed = try session.table.parse(statement, session.settings)
    try session.checkAllowed(parsed)
    let skipped = session.skippedCount
    do {
      try await session.run(statement, on: divertedOutput)
    } catch {
      let isMistake = ShellError(any: error).status == ExitStatus.badArguments
      if isMistake || error is ExitRequest || Task.isCancelled { throw error }
      return nil
    }
    if session.skippedCount > skipped { return nil }
    return ShellError(
      "assertion failed: \(parsed.command.name) has succeeded", status: ExitStatus.badFeature, at: words[0])
  }

  /// The comparison with its key resolved in the session's directory.
  func fromHere(_ compare: Compare) -> Compare {
    var compare = compare
    compare.key = Data(viewpoint.key(Array(compare.key)))
    return compare
  }

  /// Finds the first comparison that doesn't hold, and describes it and its key.
  ///
  /// - Parameter revision: nil for the session's own.
  func firstUnmet(
    of comparisons: [Compare], at revision: Int64? = nil
  ) async throws(EtcdError) -> (index: Int, text: String, found: String)? {
    let found = try await etcd.ranges(
      comparisons.map { compare in .with { ($0.key, $0.revision) = (compare.key, revision ?? viewpoint.revision) } }
    ).map(\.kvs.first)
    guard let index = comparisons.indices.first(where: { !comparisons[$0].holds(for: found[$0]) }) else { return nil }
    let compare = comparisons[index]
    let kv = found[index] ?? KeyValue()
    func shown(_ bytes: Data) -> String { bytes.count > 200 ? Quoting.shown(Array(bytes)) : Quoting.quoted(bytes) }
    let (target, expected, actual) =
      switch compare.target {
      case .value: ("value", shown(compare.value), shown(kv.value))
      case .create: ("create", "\(compare.createRevision)", "\(kv.createRevision)")
      case .mod: ("mod", "\(compare.modRevision)", "\(kv.modRevision)")
      case .lease: ("lease", leaseText(compare.lease), leaseText(kv.lease))
      default: ("version", "\(compare.version)", "\(kv.version)")
      }
    let sign = [.notEqual: "!=", .less: "<", .greater: ">"][compare.result] ?? "="
    let subject = "\(target)(\(Quoting.quoted(compare.key)))"
    let fact = found[index] == nil ? "there is no key \(Quoting.quoted(compare.key))" : "\(subject) is \(actual)"
    return (index, "\(subject) \(sign) \(expected)", fact)
  }
}
