import Connections
import GoText
import ShellFlags
import ShellLanguage

// A program doesn't inherit the session's connection, so an etcdctl that it runs may change another cluster.
extension Session {
  /// The flags with which a client chooses its own cluster, or needs none.
  private static let selectingFlags: Set = [
    "--endpoints", "--discovery-srv", "-d", "--context", "--local", "--ssh", "--data-dir", "--from-snapshot",
    "--replay",
    "--nodes", "--listen", "--stay", "--check", "--help", "-h", "--version",
  ]
  private static let selectingVariables = Flag.list(
    GlobalFlags.endpoints, GlobalFlags.context, GlobalFlags.discoveryDomain
  ).map(\.variable)

  /// Throws if the program runs an etch or etcdctl that would use another address than this session, without naming it,
  /// or that would write to the cluster of a read-only session.
  func checkCluster(of external: ExternalProgram) throws(ShellError) {
    guard program == .etch, !node.isDefaultForPrograms else { return }
    let assignedNames = external.commands.flatMap(\.words).compactMap(\.assignedName)
    if assignedNames.contains(where: Self.selectingVariables.contains) { return }
    let calls = external.clientCalls(table)
    for call in calls where !namesCluster(call) {
      let parsed = parse(call)
      if let parsed, !parsed.usesNode, !parsed.command.wraps { continue }
      if let cause = otherCluster(usedBy: call) {
        throw ShellError.badArguments(
          "the line was not run, because its \(call.program.rawValue) would not connect to this session's cluster",
          cause: cause, remedy: remedy(for: call))
      }
      if let parsed, parsed.effects.writes, settings.isReadOnly, !settings.writes.isDryRun {
        throw WriteBan.readOnly.refusal(of: parsed.command, mode)
      }
    }
    guard calls.isEmpty, let cause = otherCluster(usedBy: nil) else { return }
    // Only print a note, because most programs don't use etcd.
    let remedy =
      node.isEmbedded
      ? "to connect a program to the embedded node, start it with `etch -- PROGRAM`"
      : "pass this session's connection flags to the program"
    try notePossibleMistake(
      Warning(
        "external programs may connect to a different cluster", cause: cause, remedy: remedy,
        repetition: external.readsOutput ? .once : .always))
  }

  private func namesCluster(_ call: ExternalProgram.ClientCall) -> Bool {
    let flags = call.arguments.prefix { $0.text != "--" }.map { String($0.text.prefix { $0 != "=" }) }
    if flags.contains(where: Self.selectingFlags.contains) { return true }
    guard let first = call.arguments.first else { return false }
    // `etch serve` and `etch -- PROGRAM` start their own node, and the `$FLAGS` of `etcdctl $FLAGS …` may name any.
    return ["serve", "--"].contains(first.text) || first.isComputed || first.variables.first?.range.lowerBound == 0
  }

  /// The call's command. Its arguments may be incomplete, as after `xargs`.
  private func parse(_ call: ExternalProgram.ClientCall) -> CommandTable.Parsed? {
    let words = call.arguments.map { Word($0.bytes) }
    guard !words.isEmpty else { return nil }
    let globals = table.commonFlags + GlobalFlags.connection
    return (try? table.parse(words, globals: globals)) ?? (try? table.head(of: words[...], globals: globals).parsed)
  }

  private func inheritedValue(of flag: Flag, by call: ExternalProgram.ClientCall?) -> String? {
    guard call?.losesEnvironment != true, let value = variables.valueForPrograms(flag.variable), !value.isEmpty else {
      return nil
    }
    return String(decoding: value, as: UTF8.self)
  }

  /// Describes the cluster that a client, or else any program, uses by default. Nil if that is this session's, or none.
  private func otherCluster(usedBy call: ExternalProgram.ClientCall?) -> String? {
    if let text = inheritedValue(of: GlobalFlags.endpoints.flag, by: call) {
      return isReached(at: Connection.endpoints(in: text)) ? nil : "programs inherit ETCDCTL_ENDPOINTS=\(text)"
    }
    // etcdctl has no contexts.
    if call?.program != .etcdctl, let name = inheritedValue(of: GlobalFlags.context.flag, by: call) {
      let isCurrentContext = !node.isEmbedded && name == connection.context
      return isCurrentContext ? nil : "programs inherit ETCDCTL_CONTEXT=\(name)"
    }
    if let domain = inheritedValue(of: GlobalFlags.discoveryDomain.flag, by: call) {
      return node.isEmbedded ? "programs inherit ETCDCTL_DISCOVERY_SRV=\(domain)" : nil
    }
    guard let call, !isReached(at: Connection.defaultEndpoints) else { return nil }
    return "without --endpoints, \(call.program.rawValue) connects to \(Connection.defaultEndpoints[0])"
  }

  private func remedy(for call: ExternalProgram.ClientCall) -> String {
    var address = "ADDRESS"
    if node.isEmbedded {
      address = "\"$ETCH_ENDPOINTS\""
    } else if connection.sshDestination == nil {
      address = shellQuoted(etcd.endpoints.joined(separator: ",").utf8)
    }
    // etcdctl rejects a flag whose variable is set.
    let isVariableSet = inheritedValue(of: GlobalFlags.endpoints.flag, by: call) != nil
    let name = call.program.rawValue
    let spelling = isVariableSet ? "env ETCDCTL_ENDPOINTS=\(address) \(name)" : "\(name) --endpoints \(address)"
    let needsPort = node.isEmbedded && node.urls.isEmpty
    return "name the program's cluster, as in `\(spelling) …`\(needsPort ? ", and start etch with `--listen 0`" : "")"
  }
}
