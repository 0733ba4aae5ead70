import ShellCore
import ShellFlags
import ShellTerminal

/// The text of `etch --help`.
struct UsagePage {
  let table: CommandTable
  var layout = HelpLayout()

  private static let shells = CompletionScript.allCases.map(\.rawValue).joined(separator: ", ")

  static let synopsis = waysToRun + generatedFiles

  private static let waysToRun: [HelpLayout.Row] = [
    ("etch", "open a prompt on a new in-memory node, or on the cluster in ETCDCTL_ENDPOINTS if that is set"),
    ("etch --endpoints A,B,C", "open a prompt on a running cluster"),
    ("etch [--ssh HOST] --local", "open a prompt on etcd on this machine or on HOST"),
    ("etch --data-dir DIR", "open a prompt on a node that stores its data in DIR"),
    ("etch --nodes 5", "open a prompt on an embedded five-node cluster"),
    ("etch --listen URL", "open a prompt on a node that other clients can use"),
    ("etch COMMAND [flags]", "run a single command, like etcdctl"),
    ("etch -f FILE, etch ./FILE", "run a script (or pipe it to standard input)"),
    ("etch -c 'LINE' -c 'LINE'", "run the specified lines as a script"),
    ("etch [-f FILE] -- PROGRAM", "run a program against a new embedded node"),
    ("etch serve [flags]", "run an etcd server (see `etch serve --help`)"),
  ]

  private static let generatedFiles: [HelpLayout.Row] = [
    ("etch completion SHELL", "print completions for \(shells)"),
    ("etch manual", "print the man page (pipe it to `man -l -`)"),
  ]

  static let variables = """
    Most connection, TLS and authentication flags can be set as environment variables, such as ETCDCTL_ENDPOINTS for \
    --endpoints. Flags take precedence.
    """

  /// All flags and commands.
  var text: String {
    let commands = HelpPage(table: table, layout: layout).overview()
    return [header(Self.synopsis), layout.lists(of: GlobalFlags.groups), layout.paragraph(Self.variables), commands]
      .joined(separator: "\n")
  }

  /// One screen, for a terminal.
  var briefText: String {
    let more = layout.list([
      ("etch help", "list the common commands (`etch help all` for all)"),
      ("etch options", "list all flags, grouped by purpose"),
      ("etch help getting-started", "read the tutorial, and enable shell completion"),
    ])
    return """
      \(header(Self.waysToRun))
      TLS and authentication: --cacert FILE --cert FILE --key FILE --user NAME
      \(layout.paragraph(Self.variables))
      \(more)
      """
  }

  private func header(_ rows: [HelpLayout.Row]) -> String { "etch - the shell for etcd\n\n" + layout.list(rows) }
}

extension CommandTable {
  package func usagePage(for console: Console) -> String {
    let page = UsagePage(table: self, layout: HelpLayout(for: console))
    return console.isTerminal ? page.briefText : page.text
  }

  package var manualPage: String { ShellManual(table: self).text }
}
