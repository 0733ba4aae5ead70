import DiskIO
import Essentials
import EtcdAPI
import NIOSSL
import Platform
import TransportSecurity

/// The certificates of embedded nodes, and what a client needs to connect to them.
struct EmbeddedTLS: Sendable {
  /// Holds the certificate of `auto-tls`, which all nodes share.
  let temporaryDirectory: String?
  /// The files for etcdctl's flags `cacert`, `cert` and `key`.
  private(set) var clientFiles: [String: String] = [:]
  /// The loopback name that the certificate is valid for.
  private(set) var loopbackHost = "127.0.0.1"
  private(set) var warnings: [String] = []

  /// - Parameter hosts: further names for a generated certificate.
  init(_ settings: EmbeddedSettings, hosts: [String]) throws(EtcdError) {
    var server = settings.server
    let isGenerated = server.clients.isGenerated && server.clients.certificateFile == nil
    temporaryDirectory = isGenerated ? UnixSocket.makePrivateDirectory(prefix: "etch-tls") : nil
    if isGenerated, temporaryDirectory == nil {
      throw .refusal("cannot create a temporary directory for auto-tls", remedy: "set TMPDIR to a writable directory")
    }
    // `clientTLS` generates its certificate in the data directory, for the hosts of the listen URLs.
    server.givenDataDirectory = temporaryDirectory
    server.listenClientURLs = Set(hosts + ["127.0.0.1", "localhost"]).sorted().compactMap {
      try? EtcdURL($0.contains(":") ? "https://[\($0)]:0" : "https://\($0):0")
    }
    do throws(EtcdError) {
      if let tls = try server.clientTLS(settings.logger) { chooseClientSettings(tls, settings.values, hosts) }
    } catch {
      removeFiles()
      throw error
    }
  }

  func removeFiles() {
    guard let temporaryDirectory else { return }
    for name in ["/fixtures/client/cert.pem", "/fixtures/client/key.pem", "/fixtures/client", "/fixtures", ""] {
      try? PosixDisk().remove(temporaryDirectory + name)
    }
  }

  private mutating func chooseClientSettings(_ tls: TLSSettings, _ values: FlagValues, _ hosts: [String]) {
    let chain = Self.certificates(in: tls.certificateFile)
    guard let serverCertificate = chain.first else { return }
    if !serverCertificate.matches(host: loopbackHost), serverCertificate.matches(host: "localhost") {
      loopbackHost = "localhost"
    }
    if !(hosts + [loopbackHost]).contains(where: serverCertificate.matches(host:)) {
      warnings.append("clients will refuse \(tls.certificateFile), which is valid for neither 127.0.0.1 nor localhost")
    }
    let authorities = tls.trustedCAFile.map(Self.certificates) ?? []
    func isTrusted(_ chain: [ParsedCertificate]) -> Bool {
      authorities.contains { authority in chain.contains { $0.issuer == authority.subject } }
    }
    // `trusted-ca-file` may not include the server's CA. Clients must then trust the server's certificate directly.
    clientFiles["cacert"] = isTrusted(chain) ? tls.trustedCAFile : tls.certificateFile
    if !isTrusted(chain), !chain.contains(where: \.isSelfIssued) {
      warnings.append(
        "ETCDCTL_CACERT contains no CA, which clients that use OpenSSL need; append the CA to \(tls.certificateFile)")
    }
    if tls.requiresClientCertificate || tls.trustedCAFile != nil {
      // Give clients the certificate and key that etcd would use to connect to itself.
      func file(_ name: String) -> String? {
        if let flag = FlagTable.flag(name), let path = values[flag], !path.isEmpty { path } else { nil }
      }
      let certificate = file("client-cert-file") ?? tls.certificateFile
      clientFiles["cert"] = certificate
      clientFiles["key"] = file("client-key-file") ?? tls.keyFile
      let clientChain = Self.certificates(in: certificate)
      let isUsable = clientChain.first.map { $0.allows(.clientAuth) && $0.notAfter >= Date() } ?? false
      if !isUsable || !isTrusted(clientChain) {
        warnings.append(
          """
          the node will refuse the client certificate \(certificate), which is unreadable, expired, not for clients or \
          from another CA; set client-cert-file and client-key-file under client-transport-security
          """)
      }
    }
    // Make the paths absolute, because a client may change its working directory.
    clientFiles = clientFiles.mapValues { $0.hasPrefix("/") ? $0 : "\(PosixDisk.resolvingSymlinks("."))/\($0)" }
  }

  /// The certificates in a PEM file. Empty if the file is unusable; that error is reported when the ports open.
  private static func certificates(in file: String) -> [ParsedCertificate] {
    let text = (try? PosixDisk().read(file, limit: .small)) ?? []
    return ((try? NIOSSLCertificate.fromPEMBytes(text)) ?? []).compactMap { ParsedCertificate($0) }
  }
}
