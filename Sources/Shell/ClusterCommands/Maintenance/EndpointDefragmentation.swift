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
    when `endpoint status` gets a response, check the database's size. For a large database, use \
    `etch defrag --rolling`, which waits for each member, or allow more time with --command-timeout
    """

  let endpoints: [String]
  let invocation: Invocation

  /// Moving on after a timeout can block a majority of the members at the same time.
  private var waitsAfterTimeout: Bool {
    invocation[EndpointFlags.cluster] && invocation.session.conventions.helpsWithMembers
  }

  /// The cause to report after a timeout, which doesn't stop a member's defragmentation.
  static func mayStillRun(at member: String) -> String {
    "the defragmentation of \(member) may still be running, and a member serves no requests until it has finished"
  }

  func run() async throws {
    var failures: [EtcdError] = []
    var timedOut: [String] = []
    for (index, endpoint) in endpoints.enumerated() {
      do throws(EtcdError) {
        try await defragment(endpoint)
        continue
      } catch {
        failures.append(error)
        invocation.console.writeErrorLine("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
        // An endpoint that can't be reached fails with another code.
        if error.code != .deadlineExceeded { continue }
      }
      timedOut.append(endpoint)
      guard waitsAfterTimeout, let silence = try await waitForStatus(of: endpoint) else { continue }
      let remaining = Array(endpoints[(index + 1)...])
      var cause = "\(endpoint) may still be defragmenting, or may have failed: \(silence.reason)"
      if !remaining.isEmpty {
        cause += ". To keep quorum, etch did not continue with \(remaining.joined(separator: ", "))"
      }
      throw ShellError(
        message(failed: failures.count + remaining.count), cause: cause,
        remedy: "check the member's log. When it responds again, use `etch defrag --rolling`")
    }
    if failures.isEmpty { return }
    if timedOut.isEmpty {
      let problem = failures.first { $0.isDenial || $0.connectionProblem?.serverMayBeRunning == true }
      throw ShellError(
        message(failed: failures.count), cause: problem?.cause, remedy: problem?.remedy, run: problem?.commands ?? [])
    }
    let names = timedOut.joined(separator: ", ")
    let unconfirmed = "the defragmentation of \(names) has ended after the timeout, so its result is unknown"
    throw ShellError(
      message(failed: failures.count), cause: waitsAfterTimeout ? unconfirmed : Self.mayStillRun(at: names),
      remedy: Self.remedyForTimeout)
  }

  private func message(failed count: Int) -> String {
    "\(count) of \(endpoints.count) members could not be defragmented"
  }

  private func defragment(_ endpoint: String) async throws(EtcdError) {
    let start = ContinuousClock.now
    _ = try await invocation.etcd.defragment(DefragmentRequest(), at: endpoint)
    let took = await invocation.serverRelease >= .etcd36 ? ". took \(GoValue.text(.now - start))" : ""
    invocation.reportRow("Finished defragmenting etcd member[\(endpoint)]\(took)", ["endpoint": .text(endpoint)])
  }

  /// Unlike the member list, the status needs the database, so it arrives only after the defragmentation.
  ///
  /// - Returns: nil if the member has responded, and otherwise the error.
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
