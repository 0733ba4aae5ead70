import Essentials
import Keyspace
import ShellInput
import ShellLanguage
import ShellOutput
import Synchronization

/// The state that all files of a script share. Signal handlers and background jobs also use it to halt the script.
package final class ScriptState: Sendable {
  package struct State {
    /// The data that is piped to the program; nil if standard input is a terminal, or the script itself.
    package var piped: OneShotInput?
    var exported: [String: Word] = [:]
    /// The file and line that are currently running.
    package var place: (name: String, line: Int)?
    var lastFailure: ShellError?
    fileprivate var shownWarnings: Set<String> = []
    /// Under `--warnings-as-errors`, a warning that came too late to stop its action. It fails the next check.
    var lateWarning: ShellError?
    var skippedSteps = SkippedSteps()
    var nodeDoubt: NodeDoubt?
    /// The clusters of the read-only contexts in ~/.etchrc, by context name. Not used at the prompt.
    var readOnlyClusters: [String: ClusterIdentity] = [:]
    /// The endpoints that are known to belong to a single cluster.
    var checkedEndpoints: [String] = []
    /// True until a write has compared the cluster in use with ``readOnlyClusters``.
    var mayBypassReadOnlyContext = false
    /// True if the script seeds the embedded node with data, for other clients to use afterwards.
    package var isSeed = false
    /// True if a pipe or a file gets the output of a single command or a lone `-c` line, and so expects a result.
    package var isOutputCaptured = false
    /// True while the script of `--stay` runs, which must not wait in a pager.
    package var isBeforePrompt = false
    /// The leases for which the session has run `lease revoke`.
    var revokedLeases: Set<Int64> = []
    var secretMarks = SecretMarks()
    /// True once a preview of changes has hidden a secret value.
    var hasHiddenValue = false
    fileprivate var haltReason: ShellError?
  }

  private let state = Mutex(State())
  /// A file that was changed before this date is not the script's own.
  let startDate = Date.nowForFiles
  private let written = Atomic(false)
  package let canceller = TaskCanceller<Int32, Never>()

  package subscript<Value: Sendable>(path: WritableKeyPath<State, Value> & Sendable) -> Value {
    get { state.withLock { $0[keyPath: path] } }
    set { state.withLock { $0[keyPath: path] = newValue } }
  }

  /// True once a command has changed keys, users or roles.
  var hasWritten: Bool { written.load(ordering: .relaxed) }

  package func reach(line: Int, of name: String) { state.withLock { $0.place = (name, line) } }

  /// Sets ``hasWritten``, and returns true for the first write.
  func recordWrite() -> Bool { !written.exchange(true, ordering: .relaxed) }

  package func willRevoke(_ lease: Int64) { state.withLock { _ = $0.revokedLeases.insert(lease) } }

  func changeSecretMarks(_ change: (inout SecretMarks) -> Void) { state.withLock { change(&$0.secretMarks) } }

  /// The variables from `export ETCDCTL_…` lines, which name the cluster for the etcdctl lines that follow.
  package var exported: [String: Word] {
    get { state.withLock { $0.exported } }
    set { self[\.exported] = newValue }
  }

  package var skippedSteps: SkippedSteps {
    get { self[\.skippedSteps] }
    set { self[\.skippedSteps] = newValue }
  }

  /// Applies to commands that use the node, until the session connects to another one.
  package var nodeDoubt: NodeDoubt? {
    get { state.withLock { $0.nodeDoubt } }
    set { self[\.nodeDoubt] = newValue }
  }

  /// Records that a warning was shown, and returns true if it was the first time.
  @discardableResult
  func recordShown(_ warning: ShellError) -> Bool {
    state.withLock { $0.shownWarnings.insert(warning.text()).inserted }
  }

  func takeLateWarning() -> ShellError? { state.withLock { $0.lateWarning.take() } }

  var mayBypassReadOnlyContext: Bool { state.withLock { $0.mayBypassReadOnlyContext } }

  /// Why the script must not continue, not even with `keep-going`: a signal, or a lost lock.
  package var haltReason: ShellError? { state.withLock { $0.haltReason } }

  package var lastFailure: ShellError? {
    get { self[\.lastFailure] }
    set { self[\.lastFailure] = newValue }
  }

  /// Cancels the line that runs, and ends the script.
  package func halt(because reason: ShellError) {
    state.withLock { $0.haltReason = $0.haltReason ?? reason }
    canceller.cancel()
  }
}
