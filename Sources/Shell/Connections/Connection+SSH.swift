import EtcdAPI
import EtcdClient
import Keyspace
import ShellLanguage
import ShellTerminal

// The part of a connection that `--ssh` supplies.
extension Connection {
  /// The value of `--ssh` that selects a direct connection, like `ProxyJump none` in ssh's own configuration.
  static let noSSH = "none"

  /// The SSH destination without the user name, which doesn't affect which cluster is reached.
  package var sshHost: String? {
    sshDestination?.trimmingPrefix("ssh://").split(separator: "@").last.map(String.init)
  }

  mutating func setSSHDestination(_ value: String) throws(ShellError) {
    let destination = value == Self.noSSH ? nil : value
    if destination == sshDestination { return }
    do throws(EtcdError) {
      if let destination { _ = try SSHTunnel.to(destination) }  // Validates the destination.
    } catch {
      throw .badArguments(error.message, cause: error.cause, remedy: error.remedy)
    }
    sshDestination = destination
    tunnel = nil
    roster = nil
    context = nil
    localConfiguration = nil
    if credentialSource == .configuration { dropCredentials() }
  }

  /// Replaces the endpoints. An empty list selects the host's own etcd, which `--local` then looks up again.
  package mutating func retarget(to newEndpoints: [String]) {
    endpoints = newEndpoints
    guard endpoints.isEmpty else { return }
    localConfiguration = nil
    if localSource == nil { endpoints = Self.defaultEndpoints }
  }

  /// Logs in to the host of `--ssh`, and reads the configuration for `--local`. ssh may ask questions at the terminal.
  package func withHostAccess(reportingTo console: Console) async throws -> Connection {
    var connection = self
    if let sshDestination {
      console.flush()
      connection.tunnel = try SSHTunnel.to(sshDestination)
      try await connection.tunnel?.logIn()
    }
    try await connection.readLocalConfiguration(reportingTo: console)
    if connection.endpoints.isEmpty, discovery.domain.isEmpty { connection.useDefaultEndpoints() }
    return connection
  }

  /// What is known about the cluster without contacting it.
  package var clusterIdentity: ClusterIdentity {
    let authorities = localConfiguration?.authorities ?? []
    // After a fallback to another member, keep the original endpoints too, so that the cluster is still recognized as
    // the one that a read-only context protects.
    if let localConfiguration, endpoints == localConfiguration.fallbackEndpoints {
      return ClusterIdentity(
        addresses: localConfiguration.endpoints + endpoints, sshHost: sshHost, configuration: localArgument,
        authorities: authorities)
    }
    var addresses = endpoints
    // An unused context may have no endpoints yet. Unless discovery or `--local=FILE` will supply them, assume the
    // default endpoint, which most distributions use.
    if addresses.isEmpty, discovery.domain.isEmpty, localSource == nil || localSource == .knownLocations {
      addresses = Self.defaultEndpoints
    }
    return ClusterIdentity(
      addresses: addresses, sshHost: sshHost, configuration: usesConfiguredEndpoints ? localArgument : nil,
      authorities: authorities)
  }
}
