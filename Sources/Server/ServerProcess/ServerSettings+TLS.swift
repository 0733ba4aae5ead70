import DiskIO
import EtcdAPI
import GoText
import Logging
import NIOSSL
import TransportSecurity

/// The TLS flags of the ports for clients, or of those for peers.
struct PortSecurity {
  let ports: TLSSettings.Ports
  var certificateFile, keyFile, clientCertificateFile, clientKeyFile, caFile, revocationFile: String?
  var allowedHostnames, allowedCommonNames: [String]?
  var isGenerated = false, requiresCertificate = false, skipsAddressCheck = false

  /// The beginning of most of these flags' names.
  var prefix: String { ports == .clients ? "" : "peer-" }
  var side: String { ports == .clients ? "client" : "peer" }
}

extension ServerSettings {
  /// The TLS settings of the client ports; nil if the flags neither name a certificate nor ask to generate one.
  func clientTLS(_ logger: Logger) throws(EtcdError) -> TLSSettings? { try tls(clients, logger) }

  /// The TLS settings of the peer ports and of connections to other members.
  func peerTLS(_ logger: Logger) throws(EtcdError) -> TLSSettings? {
    var settings = try tls(peers, logger)
    settings?.checksPeerAddresses = !peers.skipsAddressCheck
    if let certificate = peers.clientCertificateFile, let key = peers.clientKeyFile {
      settings?.clientPair = (certificate, key)
    }
    return settings
  }

  private func tls(_ flags: PortSecurity, _ logger: Logger) throws(EtcdError) -> TLSSettings? {
    guard var settings = try certificateSettings(flags, logger) else { return nil }
    settings.cipherSuites = cipherSuites
    settings.minimumVersion = try version(oldestTLSVersion, of: "tls-min-version") ?? settings.minimumVersion
    settings.maximumVersion = try version(newestTLSVersion, of: "tls-max-version")
    settings.revocationFile = flags.revocationFile
    settings.allowedHostnames = try allowed(flags.allowedHostnames, by: "\(flags.side)-cert-allowed-hostname")
    settings.allowedCommonNames = try allowed(flags.allowedCommonNames, by: "\(flags.side)-cert-allowed-cn")
    return settings
  }

  private func certificateSettings(_ flags: PortSecurity, _ logger: Logger) throws(EtcdError) -> TLSSettings? {
    let certificate = flags.certificateFile ?? ""
    let key = flags.keyFile ?? ""
    let prefix = flags.prefix
    if certificate.isEmpty && key.isEmpty { return flags.isGenerated ? try autoTLSSettings(flags, logger) : nil }
    if flags.isGenerated { logger.warning("ignoring \(flags.side) auto TLS since certs given") }
    if certificate.isEmpty || key.isEmpty {
      throw .refusal(
        "KeyFile and CertFile must both be present[key: \(key), cert: \(certificate)]",
        remedy: "specify both --\(prefix)cert-file and --\(prefix)key-file")
    }
    var settings = TLSSettings(certificateFile: certificate, keyFile: key, for: flags.ports)
    settings.trustedCAFile = flags.caFile
    settings.requiresClientCertificate = flags.requiresCertificate
    return settings
  }

  /// The settings for `--auto-tls` and `--peer-auto-tls`. The certificates are in the same directories as etcd's.
  private func autoTLSSettings(_ flags: PortSecurity, _ logger: Logger) throws(EtcdError) -> TLSSettings {
    let ports = flags.ports
    let prefix = flags.prefix
    // Refuse auto TLS with client verification. etcd silently skips the verification then, and so serves everybody.
    if flags.requiresCertificate || flags.caFile != nil {
      throw .refusal(
        "--\(prefix)auto-tls can't check client certificates, which --\(prefix)client-cert-auth or "
          + "--\(prefix)trusted-ca-file requires",
        remedy: """
          use --\(prefix)cert-file and --\(prefix)key-file instead of --\(prefix)auto-tls, or stop requiring \
          client certificates
          """
      )
    }
    let urls = ports == .clients ? listenClientURLs + listenClientHTTPURLs : listenPeerURLs
    return try TLSSettings.generated(
      in: "\(dataDirectory)/fixtures/\(flags.side)", on: PosixDisk(keepingOwnerOf: dataDirectory),
      for: urls.map { $0.host.isEmpty ? "localhost" : $0.host }, years: UInt64(certificateYears),
      ports, logger)
  }

  private func version(_ name: String, of flag: String) throws(EtcdError) -> TLSVersion? {
    if name.isEmpty { return nil }
    guard let version = TLSSettings.version(name) else {
      throw .refusal("unexpected TLS version \(GoValue.quoted(name))", remedy: "set --\(flag) to TLS1.2 or TLS1.3")
    }
    return version
  }

  private func allowed(_ names: [String]?, by flag: String) throws(EtcdError) -> [String] {
    guard let names else { return [] }
    // Refuse an empty flag, as from an unset variable: etcd would admit nobody, but [] here would admit everybody.
    if names.isEmpty {
      throw .refusal(
        "--\(flag) contains no names", remedy: "list the allowed names, or omit the flag to allow any name")
    }
    return names
  }

  /// Logs etcd's warnings about TLS flags that have no effect on http URLs.
  func warnOfUnusedTLS(_ logger: Logger) {
    for url in listenClientURLs where !url.scheme.isTLS {
      let metadata: Logger.Metadata = ["client-url": "\(url.text)"]
      if clients.certificateFile != nil || clients.keyFile != nil || clients.isGenerated {
        logger.warning(
          "scheme is HTTP while key and cert files are present; ignoring key and cert files", metadata: metadata)
      }
      if clients.requiresCertificate {
        logger.warning(
          "scheme is HTTP while --client-cert-auth is enabled; ignoring client cert auth for this URL",
          metadata: metadata)
      }
    }
  }
}
