import DiskIO
import EtcdAPI
import GoText
import Logging
import NIOSSL
import TransportSecurity

extension ServerSettings {
  /// The TLS settings of the client ports; nil if the flags neither name a certificate nor ask to generate one.
  func clientTLS(_ logger: Logger) throws(EtcdError) -> TLSSettings? {
    guard var settings = try pair("", for: .clients, logger) else { return nil }
    settings.revocationFile = given("client-crl-file")
    settings.allowedHostnames = try allowedNames("client-cert-allowed-hostname")
    settings.allowedCommonNames = try allowedNames("client-cert-allowed-cn")
    return settings
  }

  /// The TLS settings of the peer ports and of connections to other members.
  func peerTLS(_ logger: Logger) throws(EtcdError) -> TLSSettings? {
    guard var settings = try pair("peer-", for: .peers, logger) else { return nil }
    settings.checksPeerAddresses = !values.bool("experimental-peer-skip-client-san-verification")
    settings.revocationFile = given("peer-crl-file")
    settings.allowedHostnames = try allowedNames("peer-cert-allowed-hostname")
    settings.allowedCommonNames = try allowedNames("peer-cert-allowed-cn")
    if let certificate = given("peer-client-cert-file"), let key = given("peer-client-key-file") {
      settings.clientPair = (certificate, key)
    }
    return settings
  }

  private func pair(
    _ prefix: String, for ports: TLSSettings.Ports, _ logger: Logger
  ) throws(EtcdError) -> TLSSettings? {
    let certificate = values["\(prefix)cert-file"]
    let key = values["\(prefix)key-file"]
    let isGenerated = values.bool("\(prefix)auto-tls")
    if certificate.isEmpty && key.isEmpty {
      return isGenerated ? try generated(prefix, for: ports, logger) : nil
    }
    if isGenerated {
      logger.warning("ignoring \(prefix.isEmpty ? "client" : "peer") auto TLS since certs given")
    }
    if certificate.isEmpty || key.isEmpty {
      throw .refusal(
        "KeyFile and CertFile must both be present[key: \(key), cert: \(certificate)]",
        remedy: "give --\(prefix)cert-file and --\(prefix)key-file together")
    }
    var settings = TLSSettings(certificateFile: certificate, keyFile: key, for: ports)
    settings.trustedAuthorityFile = given("\(prefix)trusted-ca-file")
    settings.requiresClientCertificate = values.bool("\(prefix)client-cert-auth")
    try setProtocol(of: &settings)
    return settings
  }

  /// The settings for `--auto-tls` and `--peer-auto-tls`. The certificates are in the same folders as etcd's.
  private func generated(
    _ prefix: String, for ports: TLSSettings.Ports, _ logger: Logger
  ) throws(EtcdError) -> TLSSettings {
    // etcd silently ignores these flags, and so serves clients that it should refuse.
    if values.bool("\(prefix)client-cert-auth") || given("\(prefix)trusted-ca-file") != nil {
      throw .refusal(
        "--\(prefix)auto-tls can't check client certificates, which --\(prefix)client-cert-auth or "
          + "--\(prefix)trusted-ca-file requires",
        remedy: "give --\(prefix)cert-file and --\(prefix)key-file instead, or leave the others out")
    }
    let urls = ports == .clients ? listenClientURLs + listenClientHTTPURLs : listenPeerURLs
    var settings = try TLSSettings.generated(
      in: "\(dataFolder)/fixtures/\(ports == .clients ? "client" : "peer")", on: PosixDisk(keepingOwnerOf: dataFolder),
      for: urls.map { $0.host.isEmpty ? "localhost" : $0.host }, years: values.unsigned("self-signed-cert-validity"),
      ports, logger)
    try setProtocol(of: &settings)
    return settings
  }

  private func setProtocol(of settings: inout TLSSettings) throws(EtcdError) {
    settings.cipherSuites = values.list("cipher-suites")
    settings.minimumVersion = try version("tls-min-version") ?? settings.minimumVersion
    settings.maximumVersion = try version("tls-max-version")
  }

  private func version(_ flag: String) throws(EtcdError) -> TLSVersion? {
    guard let name = given(flag) else { return nil }
    guard let version = TLSSettings.version(name) else {
      throw .refusal("unexpected TLS version \(GoValue.quoted(name))", remedy: "give --\(flag) TLS1.2 or TLS1.3")
    }
    return version
  }

  private func allowedNames(_ flag: String) throws(EtcdError) -> [String] {
    let names = values.names(flag)
    // An unset variable in a script gives an empty flag. With it, etcd admits nobody, and no list would admit everybody.
    if names.isEmpty, values.source(of: flag) == .commandLine || !values[flag].isEmpty {
      throw .refusal("--\(flag) has no name", remedy: "give the names, or leave the flag out to allow all")
    }
    return names
  }

  private func given(_ flag: String) -> String? { values[flag].isEmpty ? nil : values[flag] }

  /// Logs etcd's warnings about TLS flags that have no effect on http URLs.
  func warnOfUnusedTLS(_ logger: Logger) {
    for url in listenClientURLs where !url.scheme.isTLS {
      let metadata: Logger.Metadata = ["client-url": "\(url.text)"]
      if given("cert-file") != nil || given("key-file") != nil || values.bool("auto-tls") {
        logger.warning(
          "scheme is HTTP while key and cert files are present; ignoring key and cert files", metadata: metadata)
      }
      if values.bool("client-cert-auth") {
        logger.warning(
          "scheme is HTTP while --client-cert-auth is enabled; ignoring client cert auth for this URL",
          metadata: metadata)
      }
    }
  }
}
