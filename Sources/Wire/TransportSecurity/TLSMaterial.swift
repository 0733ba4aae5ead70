import EtcdAPI
import GRPCWire
import NIOSSL

/// A server's own certificates and keys, read from the files of ``TLSSettings``.
struct TLSMaterial: Sendable {
  /// The configuration for listeners. Its key is known to match its certificate.
  let configuration: TLSConfiguration
  /// The context for connections to other members; nil for client ports.
  let clientContext: NIOSSLContext?
  /// A problem that doesn't prevent the start, such as an expired certificate.
  let warning: String?

  /// - Throws: an error that names the file that can't be used.
  init(_ settings: TLSSettings) throws(EtcdError) {
    let (certificateFile, keyFile) = (settings.certificateFile, settings.keyFile)
    let chain = try Self.certificates(in: certificateFile, settings.flag("cert-file"))
    let key = try Self.key(in: keyFile, settings.flag("key-file"))
    warning = Self.validityProblem(of: chain).map { "\(certificateFile): \($0)" }
    if !settings.verifiesClients, let flag = settings.flagRequiringClientCertificates {
      throw Self.invalidOptions(
        "\(flag) applies to client certificates, but the server doesn't request them",
        "add \(settings.flag("trusted-ca-file")), or remove \(flag)")
    }
    if let maximum = settings.maximumVersion, Self.rank(of: maximum) < Self.rank(of: settings.minimumVersion) {
      throw Self.invalidOptions(
        "--tls-max-version is older than --tls-min-version", "raise or remove --tls-max-version")
    }

    var configuration = TLSConfiguration.server(chain: chain, key: key, verifiesClients: settings.verifiesClients)
    configuration.applicationProtocols = ServerTLS.applicationProtocols
    self.configuration = try Self.makeContext(configuration, settings, certificateFile, keyFile).configuration

    if settings.ports == .peers {
      var configuration = TLSConfiguration.client()
      var clientChain = chain
      var clientKey = key
      if let pair = settings.clientPair {
        clientChain = try Self.certificates(in: pair.certificateFile, settings.flag("client-cert-file"))
        clientKey = try Self.key(in: pair.keyFile, settings.flag("client-key-file"))
      }
      configuration.certificateChain = clientChain.map { .certificate($0) }
      configuration.privateKey = .privateKey(clientKey)
      let files = settings.clientPair ?? (certificateFile: certificateFile, keyFile: keyFile)
      clientContext = try Self.makeContext(configuration, settings, files.certificateFile, files.keyFile).context
    } else {
      clientContext = nil
    }
  }

  /// Adds the settings that servers and clients share, and makes a context, which checks that the key matches.
  private static func makeContext(
    _ configuration: TLSConfiguration, _ settings: TLSSettings, _ certificateFile: String, _ keyFile: String
  ) throws(EtcdError) -> (configuration: TLSConfiguration, context: NIOSSLContext) {
    var configuration = configuration
    configuration.minimumTLSVersion = settings.minimumVersion
    configuration.maximumTLSVersion = settings.maximumVersion
    if !settings.cipherSuites.isEmpty { configuration.cipherSuiteValues = try suites(settings.cipherSuites) }
    do {
      return (configuration, try NIOSSLContext(configuration: configuration))
    } catch {
      throw invalidOptions(
        "\(keyFile) does not match the certificate in \(certificateFile)",
        "specify a matching certificate and private key")
    }
  }

  private static func validityProblem(of certificates: [NIOSSLCertificate]) -> String? {
    guard let chain = CertificateChain(certificates.compactMap(ParsedCertificate.init), known: []) else { return nil }
    if let problem = chain.leaf.validityProblem() { return "the server's certificate \(problem)" }
    for intermediate in chain.intermediates {
      if let problem = intermediate.validityProblem() {
        return "the intermediate CA '\(intermediate.subject)' \(problem)"
      }
    }
    return nil
  }

  // MARK: Files

  private static func certificates(in file: String, _ flag: String) throws(EtcdError) -> [NIOSSLCertificate] {
    try PEMFile.read(file, from: flag) { contents throws(PEMFile.Problem) in try contents.certificates() }
  }

  private static func key(in file: String, _ flag: String) throws(EtcdError) -> NIOSSLPrivateKey {
    try PEMFile.read(file, from: flag) { contents throws(PEMFile.Problem) in try contents.privateKey() }
  }

  // MARK: Options

  private static func suites(_ names: [String]) throws(EtcdError) -> [NIOTLSCipher] {
    try names.map { name throws(EtcdError) in
      guard let suite = TLSSettings.knownCipherSuites[name] else {
        throw invalidOptions(
          "unexpected TLS cipher suite \"\(name)\"",
          "use one of these cipher suites: " + TLSSettings.knownCipherSuites.keys.sorted().joined(separator: ", "))
      }
      return suite
    }
  }

  private static func rank(of version: TLSVersion) -> Int {
    switch version {
    case .tlsv1: 0
    case .tlsv11: 1
    case .tlsv12: 2
    case .tlsv13: 3
    }
  }

  private static func invalidOptions(_ cause: String, _ remedy: String) -> EtcdError {
    EtcdError(.invalidArgument, "the TLS options are invalid", cause: cause, remedy: remedy)
  }
}
