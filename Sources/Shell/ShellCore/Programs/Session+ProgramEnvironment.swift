import Connections
import EtcdAPI
import Keyspace
import Platform
import ShellFlags
import ShellInput
import ShellLanguage
import SystemShell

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
    let endpointVariables = endpointVariables
    for name in line.unsetNames(variables) where Self.mayGivePrograms(name) {
      guard endpointVariables.contains(where: { $0.0 == name }) else {
        throw variables.error(forUnsetInProgram: name, at: nil)
      }
    }
    return try variables.forPrograms(in: line.text) + endpointVariables
  }

  /// True for a name that may be among the ``endpointVariables``.
  static func mayGivePrograms(_ name: String) -> Bool { name == endpointsVariable || name.hasPrefix("ETCDCTL_") }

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
