import Keyspace
import TransportSecurity

/// The machine whose configuration `--local` has read. It may be an SSH host.
package struct LocalHost: Sendable {
  /// Nil if the machine has only a client of the cluster.
  let installation: Installation?
  private let clientURLs: [String]
  /// Runs a program, and returns its output and errors. Nil for the machine that etch runs on.
  package var runOverSSH: (@Sendable ([String]) async -> String)?
  package var clientCertificateFile: String?
  /// The certificate that the host's own clients use, if etch had to choose another.
  package var expiredCertificate: (file: String, certificate: ParsedCertificate)?

  package init(_ installation: Installation?, clientURLs: [String]) {
    self.installation = installation
    self.clientURLs = clientURLs
  }

  fileprivate func hasEndpoint(_ endpoint: String) -> Bool {
    clientURLs.map(ClusterIdentity.address).contains(ClusterIdentity.address(endpoint))
  }
}

extension Observation {
  var installation: Installation? { host?.installation }

  /// The probe of the member on the host; nil if there is none, or if the cluster doesn't list it.
  var localProbe: Probe? {
    guard let host, let installation else { return nil }
    return probes.first { $0.member.map { installation.describes(name: $0.name, peerURLs: $0.peerUrls) } == true }
      ?? probes.first {
        host.hasEndpoint($0.endpoint) && (installation.name != nil || ClusterIdentity.isLocal($0.endpoint))
      }
  }
}
