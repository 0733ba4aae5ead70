import ShellLanguage
import ShellTerminal

/// Remedies for the ways in which people try to seed a node, to run their application against it, or to read a WAL.
package enum LaunchAdvice {
  package static let programAfterScript = "to run a program after the script, put -- before the program"
  private static let runningProgram = "to run a program against a new node, use `etch -- PROGRAM`"
  private static let listening = "to let clients connect, start etch with `--listen PORT`"

  /// For an unknown flag before the command.
  package static func remedy(forFlag name: String) -> String? {
    switch name {
    case "port": "use `--listen PORT` to accept clients, or `--endpoints HOST:PORT` to connect to a cluster"
    case "seed", "init", "script", "fixture": "use `-f FILE` for a script, or `-c 'import FILE'` for a data file"
    case "snapshot", "restore": "did you mean --from-snapshot?"
    case "J", "jump", "proxy-jump", "bastion": "for --ssh through a jump host, set ProxyJump in ~/.ssh/config"
    case "verbose", "trace", "monitor":
      "use --echo to print each script line, or `-c 'monitor &'` to print each client request"
    default: nil
    }
  }

  /// For an unknown command.
  ///
  /// - Parameter resemblesCommand: true if etch has a command to suggest instead.
  package static func remedy(forCommand word: Word, resemblesCommand: Bool) -> String? {
    if word.text == "listen" { return listening }
    if word.text == "drain" {
      return "before you stop the leader, use `move-leader OTHER-MEMBER`; a follower needs no draining"
    }
    if ["wal", "dump-logs", "etcd-dump-logs"].contains(word.text) {
      return "to see the changes in a WAL, use `etch --replay DATA-DIR log --prefix ''`; see `help replay`"
    }
    guard word.isArgument else { return nil }
    if word.text.hasSuffix(".etch") { return "to run a script, put -f before its name" }
    let meansProgram =
      ["run", "exec", "make"].contains(word.text) || !resemblesCommand && ChildProcess.isInstalled(word.text)
    return meansProgram ? runningProgram : nil
  }

  /// For a line without a command in a file that was run as a script.
  package static func remedy(forScriptNamed name: String) -> String? {
    let isData = [".yaml", ".yml", ".json", ".ndjson", ".env", ".properties"].contains(where: name.hasSuffix)
    return isData ? "to load the keys in a data file, use `etch -c 'import FILE'`" : nil
  }
}
