import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Defragments endpoints in turn, without checking quorum, for `defrag` without `--rolling`.
struct EndpointDefragmentation {
  private static let remedyForTimeout = """
    the member's log shows the result. For a large database, use `etch defrag --rolling`, which waits for each member, \
    or allow more time with --command-timeout
    """

  let endpoints: [String]
  let invocation: Invocation

  /// Whether to wait for a member after a timeout. Continuing at once could block a majority of the members.
  private var waitsAfterTimeout: Bool {
    invocation[EndpointFlags.cluster] && invocation.session.conventions.helpsWithMembers
  }

  /// The cause to report after a timeout, which doesn't stop a member's defragmentation.
  static func timeoutCause(at member: String) -> String {
    "the defragmentation of \(member) may still be running, and etcd serves no keys until it has finished"
  }

  func run() async throws {
    var failures: [(endpoint: String, error: EtcdError)] = []
    for (index, endpoint) in endpoints.enumerated() {
      guard let error = await defragment(endpoint) else { continue }
      failures.append((endpoint, error))
      if error.isTimeoutAfterDelivery, waitsAfterTimeout, let statusError = try await waitForStatus(of: endpoint) {
        let remaining = Array(endpoints[(index + 1)...])
        throw abortError(at: endpoint, after: statusError, leaving: remaining, failureCount: failures.count)
      }
    }
    if !failures.isEmpty { throw summary(of: failures) }
  }

  private func abortError(at endpoint: String, after error: EtcdError, leaving remaining: [String], failureCount: Int)
    -> ShellError
  {
    var cause = "\(endpoint) may still be defragmenting, or may have failed: \(error.reason)"
    if !remaining.isEmpty {
      cause += ". To keep quorum, etch did not continue with \(remaining.joined(separator: ", "))"
    }
    return ShellError(
      message(failed: failureCount + remaining.count), cause: cause,
      remedy: "check the member's log. When it responds again, use `etch defrag --rolling`")
  }

  private func summary(of failures: [(endpoint: String, error: EtcdError)]) -> ShellError {
    // Take the cause and remedy from the first error about permissions, the login or the connection settings.
    let problem = failures.map(\.error).first {
      $0.isDenial || $0.isLoginTimeout || $0.connectionProblem?.serverMayBeRunning == true
    }
    var error = ShellError(
      message(failed: failures.count), cause: problem?.cause, remedy: problem?.remedy, run: problem?.commands ?? [])
    let timedOut = failures.filter(\.error.isTimeoutAfterDelivery).map(\.endpoint).joined(separator: ", ")
    if timedOut.isEmpty { return error }
    // Report the result as unknown even if the member has responded since. Unlike etcd, etch's own server responds
    // while it defragments.
    let timeout =
      waitsAfterTimeout
      ? "\(timedOut) responded again after the timeout, but the result is unknown" : Self.timeoutCause(at: timedOut)
    error.cause = [timeout, error.cause].compactMap(\.self).joined(separator: "; ")
    error.remedy = error.remedy ?? Self.remedyForTimeout
    return error
  }

  private func message(failed count: Int) -> String {
    "\(count) of \(endpoints.count) members could not be defragmented"
  }

  /// Defragments one endpoint and prints the result. Returns the error, or nil on success.
  private func defragment(_ endpoint: String) async -> EtcdError? {
    let start = ContinuousClock.now
    do throws(EtcdError) {
      _ = try await invocation.etcd.defragment(DefragmentRequest(), at: endpoint)
    } catch {
      invocation.console.writeErrorLine("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
      return error
    }
    let took = await invocation.serverRelease >= .etcd36 ? ". took \(GoValue.text(.now - start))" : ""
    invocation.reportRow("Finished defragmenting etcd member[\(endpoint)]\(took)", ["endpoint": .text(endpoint)])
    return nil
  }

  /// Waits for a defragmentation to end by sending a status request, which etcd answers only afterwards. Returns nil if
  /// the member has responded, and otherwise the error.
  private func waitForStatus(of endpoint: String) async throws(CancellationError) -> EtcdError? {
    invocation.console.writeErrorLine("waiting for \(endpoint), which may still be defragmenting")
    do throws(EtcdError) {
      try await RollingOperation.withLongTimeout { () async throws(EtcdError) in
        _ = try await invocation.etcd.status(StatusRequest(), at: endpoint)
      }
      return nil
    } catch {
      if Task.isCancelled { throw CancellationError() }
      return error
    }
  }
}

extension EtcdError {
  /// True if the request was sent and then timed out. An unreachable endpoint fails with a different code.
  var isTimeoutAfterDelivery: Bool { code == .deadlineExceeded && !isLoginTimeout }
}
