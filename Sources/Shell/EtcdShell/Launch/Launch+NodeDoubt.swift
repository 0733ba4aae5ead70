import Connections
import ShellCore
import ShellFlags
import ShellLanguage

// Finds command lines that would run on another node than the user meant: on one that is thrown away, or on the default
// endpoint.
extension Launch {
  private static let remedyForNoCluster = "pass --endpoints, --local or --context, or `--nodes 1` for an in-memory node"

  /// True if the session has a node in memory only because nothing names a cluster.
  var usesDefaultMemoryNode: Bool { node == .memory && !embedded.listens }

  /// True if the node is in memory, and no flag asks for that. `--config-file` doesn't, as it may describe a server.
  private var hasUnnamedNode: Bool {
    node == .memory && embedded.addresses.isEmpty && (followUp == nil || followUp == .prompt)
  }

  /// Sets ``nodeDoubt``, which takes effect only when a command uses the node, as a script may begin with `connect`. A
  /// single command is refused at once, before a node has started.
  ///
  /// - Parameters:
  ///   - leadingFlags: the flags before the command.
  ///   - inherited: the flags that the ETCDCTL_ variables stand for.
  mutating func checkNode(
    _ flags: FlagValues, leadingFlags: FlagValues, inherited: FlagValues, _ environment: [String: String]
  ) throws(ShellError) {
    try refuseIgnoredProtection(in: environment)
    let ignored = ignoredClusterVariables(in: environment)
    warnings += ignored.map { Warning($0.message) }
    let refusal =
      refusal(forIgnored: ignored) ?? refusalOfSingleCommand(flags, leadingFlags: leadingFlags)
      ?? refusalOfUnnamedNode(flags, inherited, environment)
    guard program == .etch, let refusal else {
      nodeDoubt = warningAboutEmbeddedNode(flags, inherited).map(NodeDoubt.warning)
      return
    }
    if command?.layers.contains(where: \.usesNode) == true { throw refusal }
    nodeDoubt = .refusal(refusal)
  }

  // MARK: Embedded nodes

  private func refusalOfUnnamedNode(_ flags: FlagValues, _ inherited: FlagValues, _ environment: [String: String])
    -> ShellError?
  {
    guard hasUnnamedNode else { return nil }
    func refusal(_ message: String) -> ShellError {
      let remedy = opensPrompt ? "use `connect ENDPOINTS` or `connect --local`" : Self.remedyForNoCluster
      return .badArguments(message, remedy: remedy)
    }
    if let flag = GlobalFlags.security.first(where: flags.isGiven), usesDefaultMemoryNode {
      return refusal("--\(flag.name) was passed, but no cluster was specified")
    }
    if opensPrompt { return nil }  // The banner describes the node.
    if let flag = GlobalFlags.security.first(where: inherited.isGiven) {
      return refusal("\(flag.variable) is set, but no cluster was specified")
    }
    if let variable = Self.emptyClusterVariable(in: environment) {
      return refusal("\(variable) is empty, so no cluster was specified")
    }
    if settings.writes.isDryRun { return refusal("a dry run needs a cluster, but none was specified") }
    // Commands on standard input are how people try etch, so they keep the node.
    if case .script = mode, ScriptSource.all(in: flags).isEmpty { return nil }
    guard let file = embedded.configFile else { return refusal("no cluster was specified") }
    return .badArguments(
      "--config-file would start a new, empty in-memory node", remedy: Self.remedy(forConfigFile: file))
  }

  private func refusalOfSingleCommand(_ flags: FlagValues, leadingFlags: FlagValues) -> ShellError? {
    guard let command, !command.isOffline else { return nil }
    let name = command.command.name
    // In `etch health --nodes 3`, the flag looks like the command's. The user probably meant a real cluster if one is
    // configured, or if the command checks health.
    if let flag = GlobalFlags.embedded.first(where: flags.isGiven), !hasUnnamedNode,
      !GlobalFlags.embedded.contains(where: leadingFlags.isGiven),
      connection.specifiesCluster || command.effects.contains(.judgesHealth)
    {
      return .badArguments(
        "--\(flag.name) starts an embedded node, so \(name) would not use your cluster",
        remedy: "omit --\(flag.name); if you mean the embedded node, put the flag before the command")
    }
    guard case .copy(_, directory: nil) = node, command.allEffects.writes else { return nil }
    return .badArguments(
      "\(name) would change only a temporary copy, which is discarded",
      remedy: "to keep the change, add `--data-dir NEW-DIRECTORY`; to try the command, pass it with -c")
  }

  private func warningAboutEmbeddedNode(_ flags: FlagValues, _ inherited: FlagValues) -> Warning? {
    if node == .remote { return nil }
    if let flag = GlobalFlags.security.first(where: flags.isGiven) {
      return Warning(
        "--\(flag.name) is ignored, because the embedded node needs no login or TLS",
        remedy: "omit --\(flag.name), or select a cluster with --endpoints")
    }
    guard usesDefaultMemoryNode else { return nil }
    guard opensPrompt else {
      return Warning(
        "no cluster was specified, so etch is using a temporary in-memory node; pass --endpoints or --nodes 1")
    }
    return GlobalFlags.identity.first(where: inherited.isGiven).map { flag in
      Warning(
        "\(flag.variable) is set, but no cluster was specified, so etch is using a new, empty in-memory node",
        remedy: "use `connect ENDPOINTS` or `connect --local`")
    }
  }

  /// A warning if the user may have expected `--config-file` to connect to the server that the file describes.
  func warningAboutConfigFile(of local: LocalNodes.Node) -> Warning? {
    guard let file = embedded.configFile, hasUnnamedNode, followUp == nil else { return nil }
    let warning = Warning(
      "--config-file has started a new, empty in-memory node", remedy: Self.remedy(forConfigFile: file))
    return local.hasFileOfRealServer ? warning : warning.asPossibleMistake
  }

  private static func remedy(forConfigFile file: String) -> String {
    "to connect to the server that the file describes, use `--local=\(file)`; if you want a new node, add `--nodes 1`"
  }

  // MARK: Environment variables

  /// A variable that looks as if it selects a cluster, but that etch doesn't read.
  struct IgnoredVariable {
    let message: String
    /// Without its SSH host, even a named endpoint such as 127.0.0.1:2379 is another server.
    var isForSSH = false
    /// The endpoints that the variable names.
    var endpoints: [String] = []
  }

  private func ignoredClusterVariables(in environment: [String: String]) -> [IgnoredVariable] {
    var ignored = mistypedClusterVariables
    guard program == .etch else { return ignored }
    for flag in GlobalFlags.host {
      for variable in ["ETCH_\(flag.name.uppercased())", flag.variable] where environment[variable] != nil {
        let message = "\(variable) is ignored; pass --\(flag.name), or put it in a context and set ETCDCTL_CONTEXT"
        ignored.append(IgnoredVariable(message: message, isForSSH: flag.name == GlobalFlags.ssh.flag.name))
      }
    }
    // etch sets ETCH_ENDPOINTS for the programs that it starts, where it may name a cluster that is only being watched.
    let usesLabSocket = labSocket != nil && command?.command.place == .lab
    guard clusterFlags.isEmpty, followUp == nil, !hasNamedCluster, !usesLabSocket, !needsNoNode else { return ignored }
    for flag in Flag.list(GlobalFlags.endpoints, GlobalFlags.context) {
      let variable = "ETCH_\(flag.name.uppercased())"
      if environment[variable] != nil {
        let message = "\(variable) is ignored; pass `--\(flag.name) \"$\(variable)\"`, or set \(flag.variable)"
        ignored.append(IgnoredVariable(message: message))
      }
    }
    return ignored
  }

  private func refusal(forIgnored variables: [IgnoredVariable]) -> ShellError? {
    guard clusterFlags.isEmpty, followUp == nil, !opensPrompt, !onlyChecks else { return nil }
    func namesDefault(_ variable: IgnoredVariable) -> Bool {
      node == .remote && !variable.endpoints.contains(where: connection.usesTLS)
        && Session.addresses(variable.endpoints) == Session.addresses(Connection.defaultEndpoints)
    }
    let harmful = variables.first { (!hasNamedCluster && !namesDefault($0)) || $0.isForSSH }
    return harmful.map { .badArguments($0.message, remedy: "unset the variable if it is not meant for etch") }
  }

  /// Throws for a variable such as ETCDCTL_READONLY, which promises a protection that only a flag gives.
  private func refuseIgnoredProtection(in environment: [String: String]) throws(ShellError) {
    let mayWrite =
      switch mode {
      case .usage, .manual: false
      case .oneShot: command.map { $0.allEffects.writes || $0.allEffects.contains(.runsLines) } ?? false
      case .prompt, .script: !onlyChecks && !runsProgram
      }
    guard program == .etch, mayWrite, !settings.isReadOnly, !settings.writes.isDryRun else { return }
    let own = environment.filter { $0.key.utf8.starts(with: "ETC".utf8) }
    for (variable, value) in own.sorted(by: <) where !["", "0", "f", "false"].contains(value.lowercased()) {
      let name = variable.lowercased().filter(\.isLetter)
      let flag = Flag.list(GlobalFlags.readOnly, GlobalFlags.dryRun).first { flag in
        ["etch", "etcdctl"].contains { name == $0 + flag.name.filter(\.isLetter) }
      }
      guard let flag else { continue }
      throw .badArguments(
        "\(variable) is set, but etch does not read it", remedy: "pass --\(flag.name), or unset the variable")
    }
  }

  /// Checks the variables for a single command that falls back to the default endpoint.
  mutating func checkEmptyVariables(in environment: [String: String]) throws(ShellError) {
    guard program == .etch, !needsNoNode else { return }
    let endpoint = Connection.defaultEndpoints[0]
    let remedy = "set the variable, or unset it if you mean that endpoint"
    let context = GlobalFlags.context.flag.variable
    if environment[context] != nil {
      throw .badArguments("\(context) is empty, so etch would use \(endpoint)", remedy: remedy)
    }
    // etcdctl ignores this variable too if it is empty.
    if let variable = Self.emptyClusterVariable(in: environment) {
      warnings.append(Warning("\(variable) is empty, so etch is using \(endpoint)", remedy: remedy))
    }
  }

  /// Call this only if no cluster is selected, so that a variable that is set must be empty.
  private static func emptyClusterVariable(in environment: [String: String]) -> String? {
    Flag.list(GlobalFlags.endpoints, GlobalFlags.context).map(\.variable).first { environment[$0] != nil }
  }
}
