import ShellLanguage
import Synchronization

/// The state that the files of one script share, and the way to stop it from outside its lines.
package final class ScriptState: Sendable {
  struct State {
    /// The data that is piped to the program; nil if standard input is a terminal, or the script itself.
    var piped: OneShotInput?
    /// The file and line that run.
    var place: (name: String, line: Int)?
    var lastFailure: ShellError?
    var warningCount = 0
    var leftOut = SkippedSteps()
    var unmeantNode: LintWarning?
    /// A read-only context that has the addresses in use, until the first write has warned of it.
    var bypassedContext: String?
    /// True if the script runs on a node in memory only because it names no other.
    var isNodeUnasked = false
    /// True if other clients use the embedded node after the script.
    var isSeed = false
    /// True while the script of `--stay` runs, which must not wait in a pager.
    var isBeforePrompt = false
    /// The node for which etch has warned that external programs use another cluster.
    var nodeWithEnvironmentWarning: String?
    fileprivate var haltReason: ShellError?
  }

  private let state = Mutex(State())
  private let written = Atomic(false)
  let canceller = TaskCanceller<Int32, Never>()

  subscript<Value: Sendable>(path: WritableKeyPath<State, Value> & Sendable) -> Value {
    get { state.withLock { $0[keyPath: path] } }
    set { state.withLock { $0[keyPath: path] = newValue } }
  }

  /// True once a command has changed keys, users or roles.
  var hasWritten: Bool { written.load(ordering: .relaxed) }

  func reach(line: Int, of name: String) { state.withLock { $0.place = (name, line) } }

  /// - Returns: true for the first write.
  func noteWrite() -> Bool { !written.exchange(true, ordering: .relaxed) }

  package var leftOut: SkippedSteps {
    get { self[\.leftOut] }
    set { self[\.leftOut] = newValue }
  }

  /// The warning for the first command that uses the node, unless the session has connected to another one by then.
  package var unmeantNode: LintWarning? {
    get { state.withLock { $0.unmeantNode } }
    set { self[\.unmeantNode] = newValue }
  }

  func takeBypassedContext() -> String? { state.withLock { $0.bypassedContext.take() } }

  /// Why the script must not continue, not even with `keep-going`: a signal, or a lost lock.
  package var haltReason: ShellError? { state.withLock { $0.haltReason } }

  /// The last error that was reported.
  package var lastFailure: ShellError? { self[\.lastFailure] }

  /// Cancels the line that runs, and ends the script.
  package func halt(because reason: ShellError) {
    state.withLock { $0.haltReason = $0.haltReason ?? reason }
    canceller.cancel()
  }
}
