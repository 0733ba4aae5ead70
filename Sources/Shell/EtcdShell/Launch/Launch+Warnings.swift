import ShellLanguage
import Connections
import ShellCore
import ShellFlags

// Warnings for command lines that probably select another cluster or setting than the user intended.
extension Launch {
  /// True if the session has a node in memory only because nothing names a cluster.
  var usesDefaultMemoryNode: Bool { node == .memory && !embedded.listens }

  /// Returns a warning if the user probably didn't mean to use an embedded node. The session issues it only when a
  /// command uses the node, because a script may begin with `connect`.
  ///
  /// - Parameter inherited: the flags that the ETCDCTL_ variables stand for.
  func warningAboutEmbeddedNode(_ flags: FlagValues, _ inherited: FlagValues, _ environment: [String: String])
    -> Warning?
  {
    if node == .remote { return nil }
    if usesDefaultMemoryNode, let warning = noClusterWarning(flags, inherited, environment) { return warning }
    if let flag = GlobalFlags.security.first(where: flags.isGiven) {
      return Warning(
        "--\(flag.name) is ignored, because the embedded node needs no login or TLS",
        remedy: "omit --\(flag.name), or select a cluster with --endpoints")
    }
    // Warn about writes to a temporary copy only for a single command. A script or prompt can still export them.
    guard case .copy(_, directory: nil) = node, command?.allEffects.writes == true else { return nil }
    return Warning(
      "changes to this temporary copy are discarded, and no cluster is changed",
      remedy: "to keep the changes, add `--data-dir NEW-DIRECTORY`")
  }

  /// A warning if the user may have expected `--config-file` to connect to the server that the file describes.
  func warningAboutConfigFile(of local: LocalNodes.Node) -> Warning? {
    let isOnlyClusterFlag = clusterFlags.count == 1
    guard let file = embedded.configFile, followUp == nil, isOnlyClusterFlag else { return nil }
    let warning = Warning(
      "--config-file has started a new, empty in-memory node",
      remedy:
        "to connect to the server that the file describes, use `--local=\(file)`; if you want a new node, add `--nodes 1`"
    )
    if local.hasFileOfRealServer { return warning }
    // A new node may be intended, so print only a note, unless the file has client URLs and the single command both
    // ends by itself and needs existing data.
    guard local.hasFileWithClientURLs, let command,
      command.allEffects.isDisjoint(with: [.keepsRunning, .runsPrograms, .runsLines]),
      [.keys, .navigation, .health, .members, .auth, .v2].contains(command.command.group)
        || command.allEffects.contains(.backsUp)
    else { return warning.asPossibleMistake }
    return warning
  }

  private func noClusterWarning(_ flags: FlagValues, _ inherited: FlagValues, _ environment: [String: String])
    -> Warning?
  {
    var remedy = "pass --endpoints, --local or --context, or `--nodes 1` for an in-memory node"
    if case .prompt = mode { remedy = "use `connect ENDPOINTS` or `connect --local`" }
    if let flag = GlobalFlags.security.first(where: flags.isGiven) {
      return Warning("--\(flag.name) was passed, but no cluster was specified", remedy: remedy, refusal: .always)
    }
    let problem = "no cluster was specified, so etch is using a new, empty in-memory node"
    if let flag = GlobalFlags.identity.first(where: inherited.isGiven) {
      return Warning("\(flag.variable) is set, but \(problem)", remedy: remedy, refusal: opensPrompt ? .never : .strict)
    }
    // The prompt needs no warning, because its banner describes the node.
    if opensPrompt { return nil }
    let endpoints = GlobalFlags.endpoints.flag.variable
    if environment[endpoints] != nil {  // It must be empty, or it would have selected a cluster.
      return Warning("\(endpoints) is empty, but \(problem)", remedy: remedy, refusal: .strict)
    }
    return Warning(
      "no cluster was specified, so etch is using a temporary in-memory node; pass --endpoints or --nodes 1")
  }

  /// Warns if a command that works on files gets cluster flags. Scripts often pass those everywhere, so it still runs.
  mutating func warnOfIgnoredFlags(_ flags: FlagValues) {
    guard program == .etch, let parsed = command, parsed.isOffline, parsed.command.group == .maintenance else { return }
    if let host = connection.sshHost {
      warnings.append(.filesAreLocal(for: parsed.command, insteadOfOn: host))
    } else if let flag = (GlobalFlags.remote + GlobalFlags.embedded).first(where: flags.isGiven) {
      let name = parsed.command.name
      // `snapshot restore` does use --local, to read the member's configuration.
      if name == "snapshot restore", flag.name == GlobalFlags.local.flag.name { return }
      let isAlsoOwnFlag = parsed.command.flags.contains { $0.name == flag.name }
      warnings.append(
        Warning(
          "--\(flag.name) is ignored, because \(name) works on local files instead of a running cluster",
          remedy: isAlsoOwnFlag ? "put --\(flag.name) after `\(name)`" : "omit --\(flag.name)"))
    }
  }

  /// Warns about flags and variables that seem to configure a listening embedded node, but have no such effect.
  mutating func warnOfIneffectiveServerSettings(_ flags: FlagValues, _ environment: [String: String]) {
    guard embedded.listens else { return }
    if flags.isGiven(GlobalFlags.requestLimit) {
      let name = GlobalFlags.requestLimit.flag.name
      warnings.append(Warning("--\(name) is ignored", remedy: LaunchAdvice.remedy(forServerFlag: name)))
    }
    if embedded.configFile == nil, environment["ETCD_CONFIG_FILE"]?.isEmpty == false {
      warnings.append(Warning("the embedded node ignores ETCD_CONFIG_FILE", remedy: "pass the file with --config-file"))
    }
    guard settings.staysReadOnly, let directory = dataDirectory else { return }
    warnings.append(
      Warning(
        "--readonly restricts only etch's own commands; other clients can still change the keys in \(directory)",
        remedy: "to serve a temporary copy, use --from-snapshot instead of --data-dir"))
  }

  /// Adds a note for `etch health --nodes 3`, where the flag looks like the command's but starts an embedded node. The
  /// user probably meant a real cluster if one is configured, or if the command checks health.
  mutating func addNoteForTrailingNodeFlag(_ flags: FlagValues, leadingFlags: FlagValues) {
    guard let flag = GlobalFlags.embedded.first(where: flags.isGiven),
      !GlobalFlags.embedded.contains(where: leadingFlags.isGiven), let command, !command.isOffline,
      connection.specifiesCluster || command.effects.contains(.judgesHealth)
    else { return }
    warnings.append(
      Warning(
        "--\(flag.name) starts an embedded node, so \(command.command.name) does not use your cluster",
        remedy: "omit --\(flag.name); if you mean the embedded node, put the flag before the command"
      ).asPossibleMistake)
  }

  /// Adds a note for `--local FILE` without `=`, if the command takes no file. FILE may be a key, so this is no error.
  mutating func addNoteForDetachedLocalFile(in words: [Word]) {
    guard let flag = words.firstIndex(where: { $0.text == "--local" }), let file = words.dropFirst(flag + 1).first,
      [".yaml", ".yml", ".env", ".conf"].contains(where: file.text.hasSuffix),
      command?.command.parameters.contains(where: { $0.kind == .file }) == false
    else { return }
    warnings.append(
      Warning(
        "\(file.shown) is an argument of the command",
        remedy: "if it is etcd's configuration, use `--local=\(file.shown)`"
      ).asPossibleMistake)
  }

  /// Adds a note if ETCH_ENDPOINTS or ETCH_CONTEXT is set. etch reads only the ETCDCTL_ variables.
  mutating func addNotesForUnreadVariables(in environment: [String: String]) {
    guard program == .etch, clusterFlags.isEmpty, followUp == nil else { return }
    for flag in Flag.list(GlobalFlags.endpoints, GlobalFlags.context) where environment[flag.variable] == nil {
      let variable = "ETCH_\(flag.name.uppercased())"
      if environment[variable] != nil {
        warnings.append(Warning("etch ignores \(variable); set \(flag.variable)").asPossibleMistake)
      }
    }
  }

  /// Warns about empty variables. Call it only when no cluster is selected, so that any that are set must be empty.
  mutating func warnOfEmptyVariables(in environment: [String: String]) {
    guard program == .etch, !needsNoNode else { return }
    for flag in Flag.list(GlobalFlags.endpoints, GlobalFlags.context) where environment[flag.variable] != nil {
      warnings.append(
        Warning(
          "\(flag.variable) is empty, so etch is using \(Connection.defaultEndpoints[0])",
          remedy: "set the variable, or unset it if you mean that endpoint"))
    }
  }

  /// Warns if ETCDCTL_CONTEXT, which is easily forgotten, is set while other settings select a different cluster.
  mutating func warnIfLeaving(_ context: Connection, _ flags: FlagValues) {
    guard let name = context.context, node == .remote, !needsNoNode else { return }
    let hasOtherEndpoints = !Session.addresses(connection.endpoints).isSubset(of: Session.addresses(context.endpoints))
    guard hasOtherEndpoints || connection.sshHost != context.sshHost else { return }
    if connection.credentialSource == .context(name) {
      warnings.append(
        Warning(
          "the credentials of context \(name) are sent to a server that the context doesn't name",
          cause: "ETCDCTL_CONTEXT selects that context",
          remedy: "unset ETCDCTL_CONTEXT, or pass `--context \(name)` if this is the same cluster"))
    } else if !GlobalFlags.remote.contains(where: flags.isGiven) {
      warnings.append(Warning("ETCDCTL_ENDPOINTS overrides ETCDCTL_CONTEXT", remedy: "unset one of the two variables"))
    }
  }
}
