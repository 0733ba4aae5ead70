import GoText
import ShellFlags

extension Connection {
  /// The command-line arguments with which another process makes the same connection, without any password or token.
  ///
  /// - Parameter otherEndpoints: empty to keep this connection's endpoints.
  package func arguments(replacingEndpointsWith otherEndpoints: [String] = []) -> [String] {
    var connection = self
    connection.user = shownUser
    if !otherEndpoints.isEmpty { connection.endpoints = otherEndpoints }
    var flags = connection.flags.filter { !impliedFlags.contains($0) }
    let sshFlag = "--\(GlobalFlags.ssh.flag.name)"
    if sshDestination == nil, impliedFlags.contains(where: { $0.first == sshFlag }) {
      flags.append([sshFlag, Self.noSSH])  // Overrides the context's --ssh.
    }
    let contextArguments = baseContext.map { ["--\(GlobalFlags.context.flag.name)", $0] } ?? []
    return contextArguments + flags.joined()
  }

  /// The connection arguments for a process on a member's machine, which needs no SSH and lacks this user's contexts.
  package func argumentsOnMember(reaching endpoint: String) -> [String] {
    var connection = self
    connection.user = shownUser
    connection.sshDestination = nil
    connection.localConfiguration = nil
    connection.endpoints = [endpoint]
    return Array(connection.flags.joined())
  }

  /// `--local` or `--local=FILE`.
  package var localArgument: String? {
    switch localSource {
    case nil: nil
    case .knownLocations: "--\(GlobalFlags.local.flag.name)"
    case .file(let path): "--\(GlobalFlags.local.flag.name)=\(path)"
    }
  }

  /// Each flag that differs from its default, with its value.
  package var flags: [[String]] {
    let defaults = Connection()
    var flags: [[String]] = []
    func add(_ flag: Flag, _ value: String?) {
      if let value, !value.isEmpty { flags.append(["--\(flag.name)", value]) }
    }
    add(GlobalFlags.ssh.flag, sshDestination)
    if let localArgument { flags.append([localArgument]) }
    if !usesConfiguredEndpoints { add(GlobalFlags.endpoints.flag, endpoints.joined(separator: ",")) }
    add(GlobalFlags.discoveryDomain.flag, discovery.domain)
    add(GlobalFlags.discoveryName.flag, discovery.cluster)
    add(GlobalFlags.caFile.flag, caFile)
    add(GlobalFlags.certificateFile.flag, certificateFile)
    add(GlobalFlags.keyFile.flag, keyFile)
    add(GlobalFlags.serverName.flag, serverName)
    add(GlobalFlags.user.flag, user)
    if dialTimeout != defaults.dialTimeout { add(GlobalFlags.dialTimeout.flag, GoValue.text(dialTimeout)) }
    if commandTimeout != defaults.commandTimeout { add(GlobalFlags.commandTimeout.flag, GoValue.text(commandTimeout)) }
    if skipsVerification { flags.append(["--\(GlobalFlags.skipsVerification.flag.name)"]) }
    if !allowsPlaintext { flags.append(["--\(GlobalFlags.allowsPlaintext.flag.name)=false"]) }
    if !acceptsPlaintextDiscovery { flags.append(["--\(GlobalFlags.insecureDiscovery.flag.name)=false"]) }
    return flags
  }
}
