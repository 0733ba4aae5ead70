import ShellLanguage
import Connections
import ShellCore
import ShellFlags

// Warnings for command lines that probably select another cluster or setting than the user intended.
extension Launch {
  /// Warns if a command that works on files gets cluster flags. Scripts often pass those everywhere, so it still runs.
  /// Throws if it would take a local data directory for that of the host of `--ssh`.
  mutating func warnOfIgnoredFlags(_ flags: FlagValues) throws(ShellError) {
    guard program == .etch, let parsed = command, parsed.isOffline, parsed.command.group == .maintenance else { return }
    if let host = connection.sshHost {
      let error = ShellError.filesAreLocal(for: parsed.command, insteadOfOn: host)
      if parsed.command.takesDataDirectory { throw error }
      warnings.append(Warning(error.message, cause: error.cause, remedy: error.remedy))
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
      let remedy = "for the embedded node, set `\(name):` in a YAML file and pass `--config-file FILE`"
      warnings.append(Warning("--\(name) is ignored", remedy: remedy))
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

  /// Keeps a context's credentials from the servers that other settings select. ETCDCTL_CONTEXT is easily forgotten,
  /// whereas `--context` says that the endpoints are of the same cluster.
  mutating func checkLeaving(_ context: Connection, _ flags: FlagValues) {
    guard let name = context.context, node == .remote, !needsNoNode else { return }
    let hasOtherEndpoints = !Session.addresses(connection.endpoints).isSubset(of: Session.addresses(context.endpoints))
    let leaves = !flags.isGiven(GlobalFlags.context) && (hasOtherEndpoints || connection.sshHost != context.sshHost)
    if connection.credentialSource == .context(name) {
      let plaintext = connection.plaintextEndpoint(after: context).map { "\($0) does not use TLS" }
      guard let reason = leaves ? "this may not be the cluster of context \(name)" : plaintext else { return }
      connection.dropCredentials()
      let remedy = plaintext == nil ? "unset ETCDCTL_CONTEXT, or pass `--context \(name)` if it is that cluster" : nil
      warnings.append(Warning(Connection.credentialsAreWithheld(because: reason), remedy: remedy))
    } else if leaves, !GlobalFlags.remote.contains(where: flags.isGiven) {
      warnings.append(Warning("ETCDCTL_ENDPOINTS overrides ETCDCTL_CONTEXT", remedy: "unset one of the two variables"))
    }
  }
}
