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
    /// The commands and programs that a dry run has left out.
    var skippedCount = 0
    /// The objection to a first command on a node that wasn't meant.
    var unmeantNode: Habit?
    fileprivate var haltReason: ShellError?
  }

  private let state = Mutex(State())
  let canceller = TaskCanceller<Int32, Never>()

  subscript<Value: Sendable>(path: WritableKeyPath<State, Value> & Sendable) -> Value {
    get { state.withLock { $0[keyPath: path] } }
    set { state.withLock { $0[keyPath: path] = newValue } }
  }

  /// Why the script must not go on, not even with `keep-going`: a signal, or a lost lock.
  package var haltReason: ShellError? { state.withLock { $0.haltReason } }

  /// The message of the last error that was reported.
  package var lastMessage: String? { self[\.lastFailure]?.message }

  /// Cancels the line that runs, and ends the script.
  package func halt(because reason: ShellError) {
    state.withLock { $0.haltReason = $0.haltReason ?? reason }
    canceller.cancel()
  }
}
