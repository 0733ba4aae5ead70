import EtcdAPI
import ShellTerminal

// Status messages for commands that wait, such as `watch` and `lock`.
extension Invocation {
  /// Begins the lines of a background job: `[1] `.
  package var jobLabel: String { jobNumber.map { "[\($0)] " } ?? "" }

  /// Prints a note about a wait on standard error, as it happens.
  package func informWhileWaiting(_ text: String) {
    // A script's job bypasses buffering, because output is held back for as long as the script runs a program.
    guard isBackground, session.mode == .script else { return console.writeErrorLine(jobLabel + text) }
    session.console.writeAtOnce((jobLabel + text).escapingControls + "\n")
  }

  /// Creates an outage tracker that prints `problem` when the outage begins, and `recovery` when it ends.
  package func outage(_ problem: String, endingWith recovery: String) -> Outage {
    Outage { reason in
      guard let reason else { return informWhileWaiting(recovery) }
      informWhileWaiting(Self.text(of: problem, because: reason))
    }
  }

  /// Runs a task that waits. If that takes more than a moment, prints what it is waiting for.
  package func waiting<Value>(
    for describe: @escaping @Sendable () async throws -> String?, _ body: () async throws -> Value
  ) async rethrows -> Value {
    let notice = Task {
      try await Task.sleep(for: personReadsMessages ? .milliseconds(300) : .seconds(2))
      guard audience != .etcdctl, let text = try await describe(), !Task.isCancelled else { return }
      if personReadsMessages { announceWait(text) } else { inform(text) }
    }
    defer { notice.cancel() }
    return try await body()
  }

  /// Receives the reports of all watches that the command opens.
  func show(_ report: WatchReport) {
    switch report {
    case .notReceiving(let reason): informWhileWaiting(Self.text(of: "not receiving changes", because: reason))
    case .resumed: informWhileWaiting("receiving changes again")
    case .historyWentBack(let change):
      session.forgetHistory()
      informWhileWaiting(change.text)
    }
  }

  private static func text(of problem: String, because reason: EtcdError) -> String {
    "\(problem), retrying: \(reason.message)" + (reason.cause.map { "\n  cause:  \($0)" } ?? "")
  }
}
