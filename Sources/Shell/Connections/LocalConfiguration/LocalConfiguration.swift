import Diagnosis
import Essentials
import EtcdAPI
import ShellLanguage
import TransportSecurity

/// The endpoints and certificates that `--local` has selected from a machine's configuration.
package struct LocalConfiguration: Sendable, Equatable {
  package enum Source: Sendable, Equatable {
    case knownLocations
    case file(String)
  }

  package struct File: Sendable, Equatable {
    package let path: String
    /// The path, preceded by the SSH host if there is one.
    package let name: String
    let contents: [UInt8]

    var certificate: ParsedCertificate? {
      (try? PEMFile(contents).certificates())?.first.flatMap(ParsedCertificate.init)
    }

    fileprivate var hasExpired: Bool { certificate.map { $0.notAfter < .now } ?? false }
    fileprivate var isValidForClient: Bool { certificate?.allows(.clientAuth) == true && !hasExpired }
  }

  package private(set) var endpoints: [String]
  /// The endpoints, and the other URLs of the member on the host.
  package let urls: [String]
  package let metricsURLs: [String]
  /// How the host's member is installed; nil if no member is configured on the host.
  package let installation: Installation?
  /// True if the files could be read only through sudo.
  private(set) var usesSudo: Bool
  /// The members in the host's database, loaded on demand. `--initial-cluster` lacks any that were added later.
  var storedMembers: [Member] = []
  /// The other member that etch has chosen because the host's own is down.
  var fallbackEndpoints: [String]?
  /// The error from each URL of ``otherMemberURLs(including:)`` that was found to be down.
  var failedGuesses: [String: EtcdError] = [:]
  package private(set) var ca: File?
  package private(set) var certificate: File?
  package private(set) var key: File?
  /// The preferred client certificate, if it has expired and ``certificate`` is a valid replacement.
  private(set) var expiredCertificate: File?

  func otherMembers(including known: [Member]) -> [InitialMember] {
    guard let installation else { return [] }
    let members =
      (storedMembers + known).map { InitialMember(name: $0.name, peerURLs: $0.peerUrls) } + installation.initialMembers
    return members.filter { !installation.describes(name: $0.name, peerURLs: $0.peerURLs) }
  }

  /// Guesses the other members' client URLs from their peer hosts and this member's port. Callers must verify them.
  func otherMemberURLs(including known: [Member] = []) -> [String] {
    guard let ownURL = try? EtcdURL(urls.last ?? ""), let port = ownURL.port else { return [] }
    var guesses: [String] = []
    for member in otherMembers(including: known) {
      guard let peer = try? EtcdURL(member.peerURLs.first ?? ""), peer.port != nil, peer.host != ownURL.host,
        peer.host != "localhost", let colon = peer.address.lastIndex(of: ":")
      else { continue }
      let url = "\(ownURL.scheme.rawValue)://\(peer.address[..<colon]):\(port)"
      if !guesses.contains(url) { guesses.append(url) }
    }
    return guesses
  }

  /// The CA certificates in DER.
  var authorities: Set<[UInt8]> {
    let certificates = ca.flatMap { try? PEMFile($0.contents).certificates() } ?? []
    return Set(certificates.compactMap { try? $0.toDERBytes() })
  }

  /// Selects the endpoints, and reads the certificates and keys that the flags of `connection` don't replace.
  init(_ cluster: ConfiguredCluster, for connection: Connection, reader: any HostFileReader) async throws {
    urls = cluster.urls
    installation = cluster.installation
    usesSudo = reader.usesSudo
    metricsURLs = cluster.metricsURLs
    endpoints = cluster.clientEndpoints.isEmpty ? [cluster.memberURLs[0]] : cluster.clientEndpoints
    let usedURLs = connection.endpoints.isEmpty ? urls : connection.endpoints
    if usedURLs.allSatisfy(Self.isPlaintext) { return }

    let caFile = connection.caFile == nil ? cluster.caFile : nil
    let hasOwnKeyPair = connection.certificateFile != nil || connection.keyFile != nil
    let keyPairs = hasOwnKeyPair ? [] : cluster.clientKeyPairs + cluster.memberKeyPairs
    let choosesURL = connection.endpoints.isEmpty && cluster.clientEndpoints.isEmpty
    let serverFile = choosesURL ? cluster.serverCertificateFile : nil  // Needed only to choose among the member's URLs.
    // Prefetch the files in one request. Include only the first key pair, which is nearly always the right one.
    var files = CertificateFiles(reader: reader)
    try await files.load(
      [caFile, serverFile, keyPairs.first?.certificateFile, keyPairs.first?.keyFile].compactMap(\.self))
    usesSudo = files.reader.usesSudo

    if let caFile { ca = try await files.file(at: caFile, overridingFlags: "--cacert") }
    if let serverFile, let server = try? await files.file(at: serverFile, overridingFlags: "--endpoints").certificate {
      // Prefer the first URL for which the server's certificate is valid or not needed.
      let url = cluster.memberURLs.first { Self.isPlaintext($0) || server.matches(host: (try? EtcdURL($0).host) ?? "") }
      if let url { endpoints = [url] }
    }
    // Select the first key pair that allows client authentication. If it has expired, look for a valid replacement.
    for pair in keyPairs {
      if let expired = certificate {  // An earlier iteration selected a pair that has expired.
        // Keep the expired pair unless this one is usable. The connection's error then explains the expiry.
        guard let replacement = try? await files.keyPair(pair), replacement.certificate.isValidForClient else {
          continue
        }
        expiredCertificate = expired
        (certificate, key) = replacement
        return
      }
      let candidate = try await files.file(at: pair.certificateFile, overridingFlags: "--cert and --key")
      if candidate.certificate?.allows(.clientAuth) == false { continue }
      (certificate, key) = try await files.keyPair(pair)
      if !candidate.hasExpired { return }
    }
    if certificate != nil { return }
    if let pair = keyPairs.first, endpoints.contains(where: { !Self.isPlaintext($0) }) {
      throw ShellError.badArguments(
        "\(reader.name(of: cluster.files[0])) does not specify a usable client certificate",
        cause: "\(pair.certificateFile) lacks the extended key usage clientAuth",
        remedy: "add --cert and --key with a client certificate")
    }
  }

  private static func isPlaintext(_ url: String) -> Bool { url.hasPrefix("http:") || url.hasPrefix("unix:") }
}

/// Reads each certificate or key once.
private struct CertificateFiles {
  var reader: any HostFileReader
  var loaded: [String: HostFile] = [:]

  mutating func load(_ paths: [String]) async throws {
    let new = Set(paths).subtracting(loaded.keys).sorted()
    if new.isEmpty { return }
    for (path, file) in zip(new, try await reader.read(new)) { loaded[path] = file }
  }

  mutating func keyPair(_ pair: ConfiguredCluster.KeyPair) async throws
    -> (certificate: LocalConfiguration.File, key: LocalConfiguration.File)
  {
    let flags = "--cert and --key"
    return try await (
      file(at: pair.certificateFile, overridingFlags: flags), file(at: pair.keyFile, overridingFlags: flags)
    )
  }

  /// - Parameter flags: the flags with which the user can replace this file, for the error message.
  mutating func file(at path: String, overridingFlags flags: String) async throws -> LocalConfiguration.File {
    try await load([path])
    if loaded[path]?.isMissing == true, let problem = ConfigurationValues.substitutionProblem(in: path) {
      throw ShellError.badArguments(problem, remedy: "name the file with \(flags)")
    }
    let contents = try reader.trustedContents(
      of: loaded[path] ?? .missing, at: path, remedy: "correct the path in the configuration, or add \(flags)")
    return LocalConfiguration.File(path: path, name: reader.name(of: path), contents: contents)
  }
}
