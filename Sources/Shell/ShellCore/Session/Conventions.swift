/// The behaviours that depend on the program's name (etch, etcdctl or etcdutl) and on the session's mode.
package struct Conventions: Sendable {
  package let program: ProgramName
  package let mode: Session.Mode

  // MARK: etch, or etcd's programs

  /// Whether to accept arguments that etcdctl doesn't support: `get -w table`, `lease grant 1m`, `--rev -3`.
  package var extendsArguments: Bool { program == .etch }
  package var failsOnMissingKey: Bool { program == .etch }
  package var readsInPages: Bool { program == .etch }
  /// Whether `endpoint hashkv` warns if the members have hashed different ranges of revisions.
  package var warnsOfIncomparableHashes: Bool { program == .etch }
  /// Whether member commands do extra work: `member add` waits until the cluster accepts the change, `move-leader`
  /// finds the leader, and commands check the state of the members that they act on.
  package var helpsWithMembers: Bool { program == .etch }
  /// Whether `del A B` deletes a range without `--range`.
  package var deletesBetweenTwoKeys: Bool { program == .etcdctl }
  /// Whether `snapshot save` and `snapshot restore` refuse to lose keys: by replacing a backup with an empty one, or by
  /// leaving out a WAL.
  package var checksBackups: Bool { program == .etch }
  /// Whether `endpoint health` gets a token from each endpoint, and so passes if the members have different JWT keys.
  package var logsInAtEachEndpoint: Bool { program == .etcdctl }
  package var needsDataDirectory: Bool { program == .etcdutl }
  /// How long to wait for a backend file that is in use; nil for the command's own rule.
  package var lockTimeout: Duration? { program == .etcdutl ? .seconds(10) : nil }

  /// True if the command has no timeout, as in etcdctl. Scripts that start before the server rely on that.
  func isUnlimited(_ command: Command) -> Bool {
    guard program == .etcdctl else { return false }
    return switch command.name.prefix(while: { $0 != " " }) {
    case "watch", "lock", "elect", "txn", "make-mirror", "user", "role": true
    case "lease": command.name != "lease grant" && command.name != "lease revoke"
    default: false
    }
  }

  // MARK: A prompt, a script, or a single command

  /// Whether long output goes to a pager. Outside the prompt, only `etch help` is sure to be read by a person.
  func pagesOutput(of command: Command) -> Bool {
    mode == .prompt || (mode == .oneShot && program == .etch && command.name == "help")
  }
  /// Whether Ctrl-C ends only the current command, instead of the process.
  var survivesInterrupts: Bool { mode == .prompt }
  /// Whether the output of background programs is printed above the line being typed.
  package var collectsJobOutput: Bool { mode == .prompt }
  /// Whether a context (a saved connection) marked read-only protects its cluster even if the session never used it.
  var guardsUnusedContexts: Bool { mode == .prompt }
  /// Whether a failed job or a lost lock stops the session, because nobody is watching.
  package var stopsOnJobFailure: Bool { mode == .script }
  /// Whether the session may fail over to other members. A script stays with the endpoints that its author named.
  var followsMembers: Bool { mode == .prompt }
  var keepsJournal: Bool { mode != .oneShot }  // Whether writes are recorded for `undo`.
  /// Whether `snapshot save` picks one of several endpoints, instead of failing as etcdctl does.
  package var choosesEndpoint: Bool { program == .etch || mode != .oneShot }
}
