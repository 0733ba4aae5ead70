import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  private static let within = Flag.duration("within", "keep retrying for up to this long until the assertion is true")
  private static let fails = Flag.beforeCommand("fails", "expect the command that follows to fail")
  private static let failsWith = Flag.textBeforeCommand(
    "fails-with", "expect the command that follows to fail with an error that contains this text")

  package static let assertion = Command(
    "assert", group: .keys, summary: "Fails unless a comparison is true", no: .marked,
    parameters: [Parameter("comparison", .text, repeated: true)], flags: [within, fails, failsWith],
    details: """
      Checks one or more comparisons, joined by `and`. If they are all true, nothing is printed. Otherwise assert
      shows the actual value and fails with exit status 4.

      Comparisons are written as in `txn`: version(KEY), create(KEY), mod(KEY), value(KEY) or lease(KEY), followed by
      =, !=, < or > and the expected value. Values are compared as bytes, and numbers that sort differently
      as bytes are refused; use number(KEY). A missing key has version 0, and any comparison of its value is false.

      count(DIRECTORY) is the number of keys under a directory, at any depth. count and number also take >= and <=.

      cluster(id), cluster(revision) and cluster(health) compare the cluster's ID in hexadecimal, its current revision,
      and the verdict of `status`, such as healthy. On a terminal, etch also says when these have passed.

      With --fails, the rest of the line is a command that is expected to fail. Any failure counts, even an
      unreachable cluster, so use --fails-with to require a specific error message. A usage error in the command, such
      as an unknown flag or a missing file after <, is still reported as an error.
      """,
    examples: [
      "put /app/port 8080", "assert value(/app/port) = 8080 and version(/app/old) = 0",
      "assert mod(/app/port) > 1 --within 5s", "assert number(/app/port) > 1023",
      "assert count(/app/) >= 1 --within 30s",
      "assert --fails-with 'already exists' put /app/port 1 --if-absent",
    ], effects: .readsKeys, syntax: .comparisons, optionsType: ComparisonForms.self
  ) { invocation in
    // Don't retry in an atomic script or a dry run, which read one fixed revision, so that waiting would be pointless.
    let limit = invocation.session.holdsWritesBack ? .zero : invocation[within]
    if let inner = invocation.inner {  // The command after --fails or --fails-with.
      return try await retrying(for: limit) { try await expectFailure(of: inner, invocation) }
    }
    if invocation.isGiven(fails) || invocation.isGiven(failsWith) {
      throw ShellError.badArguments(
        "assert takes either comparisons or a command, but not both", remedy: "put --fails directly before the command",
        at: invocation.words[0])
    }
    let parts = try OneLineTransaction.comparisons(in: invocation.words[...], after: invocation.words[0])
    let clusterParts = try parts.compactMap { words in try ClusterComparison(words).map { (words, $0) } }
    let keyParts = try parts.filter { try ClusterComparison($0) == nil }
    var comparisons: [Comparison] = []
    for words in keyParts { comparisons.append(try await Comparison(words, for: invocation, isAssertion: true)) }
    let head = "assertion failed"
    try await retrying(for: limit) {
      do {
        for (words, comparison) in clusterParts {
          guard let found = try await comparison.contradiction(for: invocation) else { continue }
          let text = words.map(\.text).joined(separator: " ")
          return ShellError("\(head): \(text)", cause: found, status: ExitStatus.conditionFailed, at: words.first).asNo
        }
        if comparisons.isEmpty { return nil }
        let verdict = try await Verdict(on: comparisons, for: invocation)
        try verdict.checkMeaning(needsNumbers: invocation.context.wantsAnswer)
        return verdict.failure(head, at: keyParts.map(\.first))
      } catch let error as EtcdError where error.isUnavailableOrTimeout && limit > .zero {
        // Return the error so that the check is retried, because the cluster may only be electing a leader.
        return ShellError(error)
      }
    }
    if !clusterParts.isEmpty { invocation.hint("the check has passed") }
  }

  /// Repeats `attempt`, which returns a failure or nil, until it returns nil. After `limit`, throws the last failure.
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

  /// Runs `inner`. Returns nil if it fails as expected, and otherwise the assertion's failure.
  private static func expectFailure(of inner: CommandTable.Parsed, _ invocation: Invocation) async throws -> ShellError?
  {
    let session = invocation.session
    let name = inner.command.name
    // Check the session's own restrictions first, so that they don't count as the expected failure.
    try Guards(of: session).checkAllowed(inner)
    // Check input files too, unless a dry run has skipped a step that might have created them.
    let mayLackInputFiles = session.settings.writes.isDryRun && session.script.skippedSteps.count > 0
    for layer in inner.layers where !mayLackInputFiles { try layer.redirection?.checkInputIsReadable() }
    let skippedCountBefore = session.script.skippedSteps.count
    do {
      try await invocation.runInner()
    } catch {
      let isMisuse = ShellError(any: error).status == ExitStatus.badArguments || ShellError(any: error).precedesCommand
      if isMisuse || error is ExitRequest || Task.isCancelled { throw error }
      let failure = (error as? ExitAfterReport)?.summary ?? ShellError(any: error)
      let message = invocation.secretMask(for: invocation.words).applied(
        to: String(failure.message.trimmingWhitespace()))
      guard let expected = invocation.given(failsWith) else {
        invocation.console.writeErrorLine("failed as expected: \(message)")
        return nil
      }
      let isExpected = failure.wordings.contains { $0.lowercased().contains(expected.lowercased()) }
      if isExpected, !expected.isEmpty { return nil }
      return ShellError(
        "assertion failed: \(name) failed with a different error than expected", cause: message,
        status: ExitStatus.conditionFailed,
        at: invocation.words[0])
    }
    // A command that the dry run has skipped could not fail, so the assertion passes.
    if session.script.skippedSteps.count > skippedCountBefore { return nil }
    return ShellError(
      "assertion failed: \(name) succeeded, but was expected to fail", status: ExitStatus.conditionFailed,
      at: invocation.words[0])
  }
}
