import ShellTerminal

/// Who reads a command's output. This affects the formatting and the notes that are printed, but not the results.
package enum Audience: Equatable, Sendable {
  /// A person at a terminal.
  case person
  /// The target of `|`, `>` or `let`. If `atTerminal` is true, a person still reads standard error.
  case pipe(atTerminal: Bool)
  /// A program or file that receives etch's standard output.
  case script
  /// A caller that expects the exact output of etcdctl or etcdutl, even on a terminal, as under `ssh -t`.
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
