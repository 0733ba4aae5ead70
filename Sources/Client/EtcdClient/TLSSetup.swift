import EtcdAPI
import GRPCWire
import NIOSSL
import Synchronization
import TransportSecurity

/// The TLS options, with the contents of their files. The files are read again when they have changed, because a client
/// can run for longer than its certificate is valid.
final class TLSSetup: Sendable {
  private struct Contents: Sendable {
    var configuration: TLSConfiguration
    var context: NIOSSLContext
    /// The certificates in the file of authorities.
    var authorities: [NIOSSLCertificate]
    /// This client's certificate, for error messages.
    var ownCertificate: NIOSSLCertificate?
  }

  private struct State: Sendable {
    /// Nil until TLS is needed.
    var contents: Contents?
    /// The files as they were when they were last read, usable or not.
    var stamps: [FileStamp?] = []
    /// Why the changed files can't be used.
    var problem: EtcdError?
  }

  let options: RemoteEtcd.TLS?
  private let proxyRules = ProxyRules()
  private let state = Mutex(State())

  /// - Throws: if a file can't be read or used.
  init(_ options: RemoteEtcd.TLS?, for endpoints: [Endpoint]) throws(EtcdError) {
    self.options = options
    if let name = options?.serverName, NetworkAddress.isIP(name) {
      throw TLSSetup.incomplete(
        "--server-name '\(name)' is an IP address; for these, use the endpoint's own", "give a DNS name")
    }
    if options != nil || endpoints.contains(where: { $0.security == .tls }) { _ = try current() }
  }

  var serverName: String? { options?.serverName }
  var ownCertificate: NIOSSLCertificate? { state.withLock { $0.contents?.ownCertificate } }
  var authorities: [NIOSSLCertificate] { state.withLock { $0.contents?.authorities ?? [] } }
  /// Why the files can't be used since they were changed; nil if they can.
  var problemOfChangedFiles: EtcdError? { state.withLock { $0.problem } }

  func isUsed(for endpoint: Endpoint) -> Bool {
    switch endpoint.security {
    case .plaintext: false
    case .tls: true
    case .asConfigured: options?.coversBareEndpoints ?? false
    }
  }

  // MARK: Connections

  /// The protocol within TLS, by its name in ALPN.
  enum HTTPVersion: String {
    case one = "http/1.1"
    case two = "h2"
  }

  /// Returns the address to connect to, with its TLS context if it uses TLS.
  ///
  /// - Throws: if the options' files can't be used, there are no authorities to trust, or the proxy is invalid.
  func target(for endpoint: Endpoint, over http: HTTPVersion = .two) throws(EtcdError) -> GRPCTarget {
    var target = try plainTarget(for: endpoint)
    guard isUsed(for: endpoint) else { return target }
    let contents = try current()
    var configuration = contents.configuration
    configuration.applicationProtocols = [http.rawValue]
    target.tls = http == .two ? contents.context : TLSSetup.made(configuration)
    target.serverHostname = nameToVerify(of: endpoint)
    let isCheckedByNIOSSL = target.proxy == nil && target.serverHostname?.utf8.allSatisfy(isInDNS) != false
    if !isCheckedByNIOSSL, options?.skipsVerification != true, let name = expectedName(of: endpoint) {
      configuration.certificateVerification = .noHostnameVerification
      target.tls = TLSSetup.made(configuration)
      let expected = AllowedName(name)
      target.accepts = { expected.isIn($0) }
    }
    return target
  }

  /// Like ``target(for:over:)``, after a server's certificate was refused. Returns nil unless the user named that very
  /// certificate as an authority, which Go accepts and BoringSSL doesn't.
  func target(
    for endpoint: Endpoint, over http: HTTPVersion = .two, pinning certificate: NIOSSLCertificate
  ) -> GRPCTarget? {
    guard let contents = state.withLock({ $0.contents }), let bytes = try? certificate.toDERBytes(),
      contents.authorities.contains(where: { (try? $0.toDERBytes()) == bytes }),
      CertificateSummary(certificate).validityProblem() == nil,
      let name = expectedName(of: endpoint), var target = try? plainTarget(for: endpoint)
    else { return nil }
    var configuration = contents.configuration
    configuration.applicationProtocols = [http.rawValue]
    configuration.certificateVerification = .none
    target.tls = TLSSetup.made(configuration)
    target.serverHostname = nameToVerify(of: endpoint)
    let expected = AllowedName(name)
    target.accepts = { (try? $0.toDERBytes()) == bytes && expected.isIn($0) }
    return target
  }

  /// Like ``target(for:over:)``, but only to find out whether a server uses TLS. Accepts any certificate.
  func probe(of endpoint: Endpoint, usingTLS: Bool) throws(EtcdError) -> GRPCTarget {
    var target = try plainTarget(for: endpoint)
    if usingTLS {
      target.tls = TLSSetup.probingContext
      target.serverHostname = nameToVerify(of: endpoint)
    }
    return target
  }

  private func plainTarget(for endpoint: Endpoint) throws(EtcdError) -> GRPCTarget {
    var target = GRPCTarget(endpoint.address, authority: serverName ?? endpoint.authority)
    target.proxy = try proxyRules.proxy(for: endpoint.address)
    return target
  }

  /// The name to expect in the server's certificate; nil means the IP address.
  private func nameToVerify(of endpoint: Endpoint) -> String? {
    expectedName(of: endpoint).flatMap { NetworkAddress.isIP($0) ? nil : $0 }
  }

  /// The name or IP address to expect in the server's certificate.
  private func expectedName(of endpoint: Endpoint) -> String? {
    switch endpoint.address {
    case _ where serverName != nil: serverName
    case .host(let host, _): host
    case .unix(let path): path.split(separator: "/").last.map(String.init)
    }
  }

  private static let probingContext = {
    var configuration = plainConfiguration()
    configuration.certificateVerification = .none
    return made(configuration)
  }()

  /// Can't fail: the configuration either has no files, or they were used successfully before.
  private static func made(_ configuration: TLSConfiguration) -> NIOSSLContext {
    try! NIOSSLContext(configuration: configuration)
  }

  private static func plainConfiguration() -> TLSConfiguration {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.minimumTLSVersion = .tlsv12
    configuration.applicationProtocols = [HTTPVersion.two.rawValue]
    configuration.acceptKeysAsGoDoes()
    return configuration
  }

  // MARK: Files

  /// The contents of the files. If they have changed and can't be used, the contents before that stay in use: someone may
  /// be replacing them, one after the other.
  private func current() throws(EtcdError) -> Contents {
    let files = [options?.authorityFile, options?.certificateFile, options?.keyFile]
    let stamps = files.map { $0.flatMap(FileStamp.init) }
    let result: Result<Contents, EtcdError> = state.withLock { state in
      if let contents = state.contents, stamps == state.stamps { return .success(contents) }
      do throws(EtcdError) {
        let contents = try TLSSetup.read(options ?? RemoteEtcd.TLS())
        state = State(contents: contents, stamps: stamps)
        return .success(contents)
      } catch {
        (state.stamps, state.problem) = (stamps, error)
        return state.contents.map { .success($0) } ?? .failure(error)
      }
    }
    return try result.get()
  }

  private static func read(_ options: RemoteEtcd.TLS) throws(EtcdError) -> Contents {
    var configuration = plainConfiguration()
    var ownCertificate: NIOSSLCertificate?
    var authorities: [NIOSSLCertificate] = []
    if let file = options.authorityFile {
      authorities = try PEMFile.read(file, from: "--cacert") { contents throws(PEMFile.Problem) in
        try contents.authorities()
      }
      configuration.trustRoots = .certificates(authorities)
    } else if !options.skipsVerification {
      try configuration.trustSystemAuthorities(orGive: "--cacert")
    }
    switch (options.certificateFile, options.keyFile) {
    case (let certificateFile?, let keyFile?):
      let chain = try PEMFile.read(certificateFile, from: "--cert") { contents throws(PEMFile.Problem) in
        try contents.certificates()
      }
      let key = try PEMFile.read(keyFile, from: "--key") { contents throws(PEMFile.Problem) in
        try contents.privateKey()
      }
      ownCertificate = chain.first
      configuration.certificateChain = chain.map { .certificate($0) }
      configuration.privateKey = .privateKey(key)
    case (nil, nil): break
    case (_?, nil): throw incomplete("a certificate was given without its key", "give --key as well")
    case (nil, _?): throw incomplete("a key was given without its certificate", "give --cert as well")
    }
    if options.skipsVerification { configuration.certificateVerification = .none }
    do {
      let context = try NIOSSLContext(configuration: configuration)
      return Contents(
        configuration: configuration, context: context, authorities: authorities, ownCertificate: ownCertificate)
    } catch {
      throw incomplete(
        "\(options.keyFile ?? "the key") does not belong to \(options.certificateFile ?? "the certificate"): \(error)",
        "give a certificate and its own key")
    }
  }

  private static func incomplete(_ cause: String, _ remedy: String) -> EtcdError {
    EtcdError(.invalidArgument, "the TLS options are inconsistent", cause: cause, remedy: remedy)
  }
}

/// Returns whether NIOSSL accepts this character in a server's name. Go also accepts others, such as the underscore in many
/// containers' names.
private func isInDNS(_ character: UInt8) -> Bool {
  switch character {
  case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."):
    true
  default: false
  }
}
