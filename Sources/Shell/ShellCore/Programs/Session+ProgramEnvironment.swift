import Connections
import EtcdAPI
import Keyspace
import Platform
import ShellFlags
import ShellLanguage

func environmentVariable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

extension Session {
  private static let endpointsVariable = "ETCH_ENDPOINTS"

  /// The environment variables that give programs an embedded node's client URLs. The ETCDCTL_ variables are set only
  /// if the node is the programs' default (`-- PROGRAM`, `--stay`), as etcdctl rejects a flag whose variable is set.
  package var endpointVariables: [(String, String)] {
    let urls = node.urls
    if urls.isEmpty { return [] }
    // Use the loopback address with TLS, because no certificate is valid for the wildcard address.
    let endpoints = urls.joined(separator: ",").replacing("https://0.0.0.0:", with: "https://127.0.0.1:")
    var variables = [(Self.endpointsVariable, endpoints)]
    guard node.isDefaultForPrograms else { return variables }
    variables.append((GlobalFlags.endpoints.flag.variable, endpoints))
    for flag in GlobalFlags.identity {
      if let file = node.clientFiles[flag.name] { variables.append((flag.variable, file)) }
    }
    return variables
  }

  /// Calls `body` with environment variables that let a child `etch --endpoints "$ETCH_ENDPOINTS"` reuse this session's
  /// connection settings. For an embedded node the list is empty; see ``endpointVariables``.
  package func sharingConnection(_ body: ([(String, String)]) async throws -> Void) async throws {
    if node.isEmbedded { return try await body([]) }
    let endpoints = etcd.endpoints
    var socket: PrivateSocket?
    do throws(ShellError) {
      socket = try connection.makeSocket(endpoints: endpoints)
    } catch {
      // Only warn, because the program may have its own connection flags, or not run etch at all.
      try warn(Warning(error.message, cause: error.cause, remedy: error.remedy))
    }
    defer { socket?.remove() }
    var variables = [(Self.endpointsVariable, endpoints.joined(separator: ","))]
    if let socket { variables.append((Connection.inheritedVariable, socket.path)) }
    try await body(variables)
  }

  /// True if this process was started by `etch -- PROGRAM`, and uses its node.
  var usesNodeOfParent: Bool {
    guard !node.isEmbedded, let urls = environmentVariable(Self.endpointsVariable) else { return false }
    return urls == environmentVariable(GlobalFlags.endpoints.flag.variable)
      && isReached(at: Connection.endpoints(in: urls))
  }

  func programVariables(for line: SystemLine) throws(ShellError) -> [(String, String)] {
    try variables.forPrograms(in: line.text) + endpointVariables
  }

  /// Warns if an etch or etcdctl that a program runs would not reach this session's cluster.
  func warnIfAnotherClusterIsUsed(by external: ExternalProgram) throws(ShellError) {
    guard program == .etch, !node.isDefaultForPrograms, let cause = otherCluster(usedBy: external),
      !external.selectsCluster
    else { return }
    let remedy =
      node.isEmbedded
      ? "to connect a program to the embedded node, start it with `etch -- PROGRAM`"
      : "pass this session's connection flags to the program"
    let message = "external programs may connect to a different cluster"
    if external.readsOutput, external.runsEtcdClient {
      // The piped client would take keys from this cluster and act on another, so the prompt refuses the line.
      try warn(Warning(message, cause: cause, remedy: remedy, refusal: .typed))
    } else if external.runsEtcdClient {
      try warn(Warning(message, cause: cause, remedy: remedy))
    } else {
      // Only print a note, because most programs don't use etcd.
      try notePossibleMistake(
        Warning(message, cause: cause, remedy: remedy, repetition: external.readsOutput ? .once : .always))
    }
  }

  /// Describes the cluster that a program uses by default; nil if that is this session's, or if there is none.
  private func otherCluster(usedBy external: ExternalProgram) -> String? {
    func value(of flag: Flag) -> String? {
      let own = variables.values[flag.variable].map { String(decoding: $0, as: UTF8.self) }
      return (own ?? environmentVariable(flag.variable)).flatMap { $0.isEmpty ? nil : $0 }
    }
    if let text = value(of: GlobalFlags.endpoints.flag) {
      return isReached(at: Connection.endpoints(in: text)) ? nil : "they inherit ETCDCTL_ENDPOINTS=\(text)"
    }
    if let name = value(of: GlobalFlags.context.flag) {
      let isCurrentContext = !node.isEmbedded && name == connection.context
      return isCurrentContext ? nil : "they inherit ETCDCTL_CONTEXT=\(name)"
    }
    if let domain = value(of: GlobalFlags.discoveryDomain.flag) {
      return node.isEmbedded ? "they inherit ETCDCTL_DISCOVERY_SRV=\(domain)" : nil
    }
    guard external.runsEtcdClient, !isReached(at: Connection.defaultEndpoints) else { return nil }
    return "without --endpoints, etch and etcdctl connect to \(Connection.defaultEndpoints[0])"
  }

  /// True if one of `endpoints` belongs to this session's cluster. Over SSH, addresses local to the host don't count.
  func isReached(at endpoints: [String]) -> Bool {
    func address(_ endpoint: String) -> String {
      String(ClusterIdentity.address(endpoint)).replacing(/^(localhost|0\.0\.0\.0):/, with: "127.0.0.1:")
    }
    var own = node.isEmbedded ? node.urls : connection.endpoints + etcd.endpoints
    if connection.sshDestination != nil { own.removeAll(where: ClusterIdentity.isLocal) }
    return !Set(own.map(address)).isDisjoint(with: endpoints.map(address))
  }
}
