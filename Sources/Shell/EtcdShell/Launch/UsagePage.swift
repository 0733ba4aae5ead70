import ShellCore

/// The text of `etch --help`.
struct UsagePage {
  let table: CommandTable

  private static let shells = CompletionScript.allCases.map(\.rawValue).joined(separator: ", ")

  static let ways = [
    ("etch", "a prompt on a node in memory, or ETCDCTL_ENDPOINTS"),
    ("etch --endpoints A,B,C", "a prompt on remote nodes"),
    ("etch --data-dir DIR", "a prompt on a node that keeps its data in DIR"),
    ("etch --nodes 5", "a prompt on five nodes in this process"),
    ("etch --listen URL", "a prompt on a node that other clients can reach"),
    ("etch COMMAND [flags]", "one command, as with etcdctl"),
    ("etch -f FILE, etch ./FILE", "a script; also on standard input"),
    ("etch -c 'LINE' -c 'LINE'", "a script of these lines"),
    ("etch serve [flags]", "a server, with etcd's flags (etch serve --help)"),
    ("etch completion SHELL", "completion for \(shells)"),
    ("etch manual", "the manual page, for `man -l -`"),
  ]

  /// All flags and commands.
  var text: String {
    """
    \(head)
    Flags
    \(HelpPage.table(of: GlobalFlags.program + GlobalFlags.all))
    \(Self.variables)


    """ + HelpPage(table: table).overview()
  }

  /// One screen, for a terminal.
  var briefText: String {
    """
    \(head)
    With TLS and users: --cacert FILE --cert FILE --key FILE --user NAME
    \(Self.variables)

      etch help                  the commands to begin with; etch help all for all
      etch options               every flag

    """
  }

  static let variables = """
    Each connection flag is also a variable: --endpoints is ETCDCTL_ENDPOINTS.
    The flag wins.
    """

  private var head: String {
    "etch - the shell for etcd\n\n" + Self.ways.map { "  \(HelpPage.pad($0, 25))  \($1)\n" }.joined()
  }
}
