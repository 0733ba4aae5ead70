import ShellLanguage
import ShellTerminal

/// Remedies for the ways in which people try to run a script, a program or a session command from the command line.
package enum LaunchAdvice {
  package static let programAfterScript = "to run a program after the script, put -- before the program"

  /// The remedy for an unknown command on etch's command line; nil if there is no specific advice.
  ///
  /// - Parameter resemblesCommand: true if etch has a command to suggest instead.
  static func remedy(forCommand word: Word, resemblesCommand: Bool) -> String? {
    guard word.isFromCommandLine else { return nil }
    if word.text.hasSuffix(".etch") { return "to run a script, put -f before its name" }
    if word.text == "all" { return "a flag's optional value needs an equals sign, as in `--warnings-as-errors=all`" }
    if ["shell", "repl"].contains(word.text) { return "to open the prompt, run `etch` without a command" }
    if Int(word.text) != nil { return "to start an embedded cluster of N nodes, use `etch --nodes N`" }
    let meansProgram =
      ["run", "exec", "make"].contains(word.text) || (!resemblesCommand && ChildProcess.isInstalled(word.text))
    return meansProgram
      ? "to run a program against a new node, use `etch -- PROGRAM`; for a script, use `etch -f FILE`" : nil
  }

  package static func remedy(forServerFlag name: String) -> String {
    if name.hasSuffix("-client-urls") { return "use --listen for the embedded node, or pass this flag to `etch serve`" }
    let concernsPeers = name.contains("peer") || name.hasPrefix("initial-cluster")
    if concernsPeers { return "use --nodes for an embedded cluster, or pass this flag to `etch serve`" }
    let isTLS = ["cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls"].contains(name)
    let section = isTLS ? " under `client-transport-security:`" : ""
    return """
      for the embedded node, set `\(name):`\(section) in a YAML file and pass \
      `--config-file FILE`; see `etch help developing`
      """
  }

  /// The remedy for a command that needs a session, but was run as a single command.
  static func remedy(forSessionCommand name: String) -> String {
    switch name {
    case "context", "use":
      """
      define contexts with `context` lines in ~/.etchrc, list them with `etch -c use`, and select one with \
      `etch --context NAME`
      """
    case "connect": "to open the prompt on a cluster, use `etch --endpoints HOST:PORT`"
    case "undo": "use `revert KEY` to restore a key's previous value"
    default: "to run several commands in one session, use `etch -c COMMAND -c COMMAND`"
    }
  }

  /// The remedy for an unknown command in a script whose file name suggests that it contains data instead.
  package static func remedy(forScriptNamed name: String) -> String? {
    let isData = [".yaml", ".yml", ".json", ".ndjson", ".env", ".properties"].contains(where: name.hasSuffix)
    return isData ? "to load the keys in a data file, use `-c 'import FILE'` instead of -f" : nil
  }
}
