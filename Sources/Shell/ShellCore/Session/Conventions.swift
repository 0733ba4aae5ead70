/// The ways in which a session under etcd's names differs from etch's own, and a prompt from a script. Chosen at launch.
package struct Conventions: Sendable {
  package let program: ProgramName
  package let mode: Session.Mode

  // MARK: etch, or etcd's programs

  /// etcdctl writes the same to a terminal as to a pipe: scripts run it by `ssh -t` and `kubectl exec -it`.
  package var adaptsToTerminal: Bool { program == .etch }
  /// `get -w table`, `lease grant 1m`, `--rev -3`. etcdctl refuses these, or sends them as they are.
  package var extendsArguments: Bool { program == .etch }
  package var failsOnMissingKey: Bool { program == .etch }
  package var readsInPages: Bool { program == .etch }
  package var warnsOfUnlikeHashes: Bool { program == .etch }
  /// `member add` waits until the cluster takes the change, `move-leader` looks for the leader, and commands check the
  /// state of the members that they act on.
  package var helpsWithMembers: Bool { program == .etch }
  package var deletesBetweenTwoKeys: Bool { program == .etcdctl }
  package var needsDataDirectory: Bool { program == .etcdutl }
  /// How long to wait for a backend file that is in use; nil for the command's own rule.
  package var lockTimeout: Duration? { program == .etcdutl ? .seconds(10) : nil }

  /// Scripts that start before the server depend on the commands for which etcdctl has no time limit.
  func isUnlimited(_ command: Command) -> Bool {
    guard program == .etcdctl else { return false }
    return switch command.name.prefix(while: { $0 != " " }) {
    case "watch", "lock", "elect", "txn", "make-mirror", "user", "role": true
    case "lease": command.name != "lease grant" && command.name != "lease revoke"
    default: false
    }
  }

  // MARK: A prompt, a script, or a single command

  var asksQuestions: Bool { mode == .prompt }
  /// Of single commands, only `etch help` is sure to have a person for its reader.
  func pagesOutput(of command: Command) -> Bool {
    mode == .prompt || mode == .oneShot && program == .etch && command.name == "help"
  }
  /// Advice names the line to type next, and may cost further requests.
  package var givesAdvice: Bool { mode == .prompt }
  /// Ctrl-C ends a command, and not the process.
  var survivesInterrupts: Bool { mode == .prompt }
  /// Output of background programs goes above the line being typed.
  package var collectsJobOutput: Bool { mode == .prompt }
  /// A script depends only on the contexts that it uses.
  var guardsUnusedContexts: Bool { mode == .prompt }
  /// Nobody is there to see that a job has failed, or that a lock is lost.
  package var stopsWithJobs: Bool { mode == .script }
  /// A script stays with the endpoints that its author has named.
  var followsMembers: Bool { mode == .prompt }
  var keepsJournal: Bool { mode != .oneShot }
  /// etcdctl refuses to save a snapshot if it is given several endpoints.
  package var choosesEndpoint: Bool { program == .etch || mode != .oneShot }
}
