import ShellCore

/// The text of `etch --help`.
struct UsagePage {
  let table: CommandTable

  private static let shells = CompletionScript.allCases.map(\.rawValue).joined(separator: ", ")

  static let ways = [
    ("etch", "a prompt on an in-memory node, or on ETCDCTL_ENDPOINTS if set"),
    ("etch --data-dir DIR", "a prompt on a node that keeps its data in DIR"),
    ("etch --nodes 5", "a prompt on a cluster of five nodes in this process"),
    ("etch --listen URL", "the same, open to other clients; further nodes use the next ports"),
    ("etch --endpoints A,B,C", "a prompt on remote nodes"),
    ("etch serve [flags]", "a node as its own process, with etcd's flags (etch serve --help)"),
    ("etch -f FILE, etch ./FILE", "a script; also on standard input"),
    ("etch -c 'LINE' [-c 'LINE']", "a script of these lines"),
    ("etch COMMAND [flags] [words]", "one command, as with etcdctl"),
    ("etch completion SHELL", "a completion script; SHELL is one of \(shells)"),
    ("etch manual", "the manual page, for `man -l -`"),
  ]

  var text: String {
    """
    etch - the shell for etcd

    \(Self.ways.map { "  \(HelpPage.pad($0, 30))  \($1)\n" }.joined())
    Flags
    \(HelpPage.table(of: GlobalFlags.program + GlobalFlags.all))
    Each connection flag is also a variable: --endpoints is ETCDCTL_ENDPOINTS. The flag wins.


    """ + HelpPage(table: table).overview()
  }
}
