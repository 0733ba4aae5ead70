import GoText

extension Connection {
  /// The command-line arguments with which another process makes the same connection. They contain no password or token.
  ///
  /// - Parameter otherEndpoints: empty to keep this connection's endpoints.
  package func arguments(replacingEndpointsWith otherEndpoints: [String] = []) -> [String] {
    var connection = self
    if !otherEndpoints.isEmpty { connection.endpoints = otherEndpoints }
    let flags = connection.flags.filter { !impliedFlags.contains($0) }
    let contextArguments = baseContext.map { ["--\(GlobalFlags.context.flag.name)", $0] } ?? []
    return contextArguments + flags.joined()
  }

  /// Each flag that differs from its default, with its value.
  var flags: [[String]] {
    let defaults = Connection()
    var flags: [[String]] = []
    func add(_ flag: Flag, _ value: String?) {
      if let value, !value.isEmpty { flags.append(["--\(flag.name)", value]) }
    }
    add(GlobalFlags.endpoints.flag, endpoints.joined(separator: ","))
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
