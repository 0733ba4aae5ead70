import ShellTerminal

/// The reader of a command's results. It decides how they look and which notes go with them, never what is found.
package enum Audience: Equatable, Sendable {
  /// Reads at a terminal.
  case person
  /// A program, file or variable that the line names. `atTerminal`: a person reads the notes on standard error.
  case pipe(atTerminal: Bool)
  /// Reads etch's standard output, which is not a terminal.
  case script
  /// Expects the bytes of etcdctl or etcdutl, also at a terminal: scripts run them by `ssh -t` and `kubectl exec -it`.
  case etcdctl

  package var isPipe: Bool { if case .pipe = self { true } else { false } }

  /// True if a person reads standard error.
  package var hasPerson: Bool { self == .person || self == .pipe(atTerminal: true) }
}

extension Session {
  package func audience(of output: Console) -> Audience {
    guard conventions.program == .etch else { return .etcdctl }
    if output.isRedirected { return settings.isEtcdctlLine ? .etcdctl : .pipe(atTerminal: console.isTerminal) }
    return console.isTerminal ? .person : .script
  }
}
