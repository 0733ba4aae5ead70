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
    /// The trusted CAs; nil only if servers aren't verified.
    var authorities: TrustedCAs?
    /// This client's certificate and its intermediates, for error messages.
    var ownChain: [NIOSSLCertificate]
  }

  private struct State: Sendable {
    /// Nil until TLS is needed.
    var contents: Contents?
    /// The files' stamps at the last attempt to read them, even if it failed.
    var stamps: [FileStamp?] = []
    /// Why the changed files can't be used.
    var problem: EtcdError?
  }

  let options: RemoteEtcd.TLS?
  let tunnel: SSHTunnel?
  private let proxyRules: ProxyRules
  private let state = Mutex(State())

  /// - Throws: if a file can't be read or used.
  init(_ options: RemoteEtcd.TLS?, for endpoints: [Endpoint], through tunnel: SSHTunnel?, proxyRules: ProxyRules)
    throws(EtcdError)
  {
    self.proxyRules = proxyRules
    self.tunnel = tunnel
    self.options = options
    if options != nil || endpoints.contains(where: { $0.security == .tls }) { _ = try currentContents() }
  }

  var serverName: String? { options?.serverName }
  /// This client's certificate, and then its intermediates.
  var ownCertificates: [ParsedCertificate] {
    state.withLock { $0.contents?.ownChain ?? [] }.compactMap(ParsedCertificate.init)
  }
  var ownCertificate: ParsedCertificate? { ownCertificates.first }
  var warnings: [String] { state.withLock { $0.contents?.authorities?.warnings ?? [] } }
  var authorities: [ParsedCertificate] { state.withLock { $0.contents?.authorities?.given ?? [] } }

  /// Why a server that trusts the same CAs as this client would refuse its certificate; nil if it wouldn't.
  var refusalOfOwnCertificate: CertificateRefusal? {
    guard let contents = state.withLock({ $0.contents }) else { return nil }
    let trusted = contents.authorities ?? TrustedCAs(systemCAsSuggesting: "--cacert")
    let chainAsDER = contents.ownChain.compactMap { try? $0.toDERBytes() }
    do {
      try CertificateVerifier(of: "the client", for: .clientAuth, trusting: trusted).verify(chainAsDER)
      return nil
    } catch {
      return error
    }
  }

  /// The error from reloading the changed files; nil if there was none.
  var reloadError: EtcdError? { state.withLock { $0.problem } }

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
    case http1 = "http/1.1"
    case http2 = "h2"
  }

  /// Returns the address to connect to, with its TLS context if it uses TLS.
  ///
  /// - Throws: if the options' files can't be used, there are no CAs to trust, or the proxy is invalid.
  func target(for endpoint: Endpoint, over http: HTTPVersion = .http2) throws(EtcdError) -> GRPCTarget {
    var target = try plainTarget(for: endpoint)
    guard isUsed(for: endpoint) else { return target }
    let contents = try currentContents()
    var configuration = contents.configuration
    configuration.applicationProtocols = [http.rawValue]
    var verifier: CertificateVerifier?
    if options?.skipsVerification != true, let trusted = contents.authorities {
      verifier = CertificateVerifier(of: "the server", for: .serverAuth, trusting: trusted)
      verifier?.host = expectedName(of: endpoint)
      verifier?.remedyForHost =
        "connect to a host name that the certificate lists, or pass that name with --server-name"
    }
    target.tls = TLSSide(http == .http2 ? contents.context : TLSSetup.makeContext(configuration), verifier: verifier)
    target.serverHostname = expectedName(of: endpoint)
    return target
  }

  /// The error with which a probe ends the handshake.
  struct ProbeResult: Error {
    /// The certificates that the server has presented, its own first.
    let certificates: [ParsedCertificate]
  }

  /// Like ``target(for:over:)``, but only to find out whether a server uses TLS, and with which certificate. The
  /// handshake ends when the server has shown it.
  func probeTarget(for endpoint: Endpoint, usingTLS: Bool) throws(EtcdError) -> GRPCTarget {
    var target = try plainTarget(for: endpoint)
    if usingTLS {
      target.tls = TLSSetup.probingSide
      target.serverHostname = expectedName(of: endpoint)
    }
    return target
  }

  private func plainTarget(for endpoint: Endpoint) throws(EtcdError) -> GRPCTarget {
    let hostname = serverName.flatMap { NetworkAddress.isIP($0) ? nil : $0 }
    var target = GRPCTarget(endpoint.address, authority: hostname ?? endpoint.authority)
    target.tunnel = tunnel
    if tunnel == nil { target.proxy = try proxyRules.proxy(for: endpoint.address) }
    return target
  }

  /// The name or IP address to expect in the server's certificate.
  private func expectedName(of endpoint: Endpoint) -> String {
    if let serverName { return serverName }
    switch endpoint.address {
    case .host(let host, _): return host
    // The socket's file name stands for the host: `/run/localhost:2379` gives `localhost`.
    case .unix(let path): return String(path.split(separator: "/").last?.prefix { $0 != ":" } ?? "")
    }
  }

  /// The TLS setup for probes. It rejects the server only after the handshake, so that the server logs no alert.
  private static let probingSide = {
    var configuration = plainConfiguration()
    configuration.certificateVerification = .none
    return TLSSide(makeContext(configuration)) {
      throw ProbeResult(certificates: $0.compactMap(ParsedCertificate.init))
    }
  }()

  /// Creates a context. This can't fail: the configuration either has no files, or they were used successfully before.
  private static func makeContext(_ configuration: TLSConfiguration) -> NIOSSLContext {
    try! NIOSSLContext(configuration: configuration)
  }

  private static func plainConfiguration() -> TLSConfiguration {
    var configuration = TLSConfiguration.client()
    configuration.applicationProtocols = [HTTPVersion.http2.rawValue]
    return configuration
  }

  // MARK: Files

  /// The contents of the files. If the files have changed and can't be used, the previous contents stay in use, because
  /// someone may be replacing the files one after the other.
  private func currentContents() throws(EtcdError) -> Contents {
    let files = [options?.caFile, options?.certificateFile, options?.keyFile]
    let stamps = files.map { $0.flatMap(FileStamp.init) }
    let result: Result<Contents, EtcdError> = state.withLock { state in
      if let contents = state.contents, stamps == state.stamps { return .success(contents) }
      do throws(EtcdError) {
        let contents = try TLSSetup.read(options ?? RemoteEtcd.TLS())
        state = State(contents: contents, stamps: stamps)
        return .success(contents)
      } catch {
        state.stamps = stamps
        state.problem = error
        guard let previous = state.contents else { return .failure(error) }
        return .success(previous)
      }
    }
    return try result.get()
  }

  private static func read(_ options: RemoteEtcd.TLS) throws(EtcdError) -> Contents {
    var configuration = plainConfiguration()
    var ownChain: [NIOSSLCertificate] = []
    let needsCAs = options.caFile != nil || !options.skipsVerification
    let inMemory = options.filesInMemory
    let caBytes = options.caFile.flatMap { inMemory[$0] }
    let authorities = needsCAs ? try TrustedCAs.read(options.caFile, from: "--cacert", containing: caBytes) : nil
    switch (options.certificateFile, options.keyFile) {
    case (let certificateFile?, let keyFile?):
      ownChain = try PEMFile.read(certificateFile, from: "--cert", containing: inMemory[certificateFile]) {
        contents throws(PEMFile.Problem) in
        try contents.certificates()
      }
      let key = try PEMFile.read(keyFile, from: "--key", containing: inMemory[keyFile]) {
        contents throws(PEMFile.Problem) in
        try contents.privateKey()
      }
      configuration.certificateChain = ownChain.map { .certificate($0) }
      configuration.privateKey = .privateKey(key)
    case (nil, nil): break
    case (_?, nil):
      throw inconsistentOptions(
        "a client certificate was specified without its private key", "specify the private key with --key")
    case (nil, _?):
      throw inconsistentOptions(
        "a private key was specified without its client certificate", "specify the certificate with --cert")
    }
    do {
      let context = try NIOSSLContext(configuration: configuration)
      return Contents(configuration: configuration, context: context, authorities: authorities, ownChain: ownChain)
    } catch {
      throw inconsistentOptions(
        "\(options.keyFile ?? "the key") does not match \(options.certificateFile ?? "the certificate")",
        "pass a matching certificate and private key to --cert and --key")
    }
  }

  private static func inconsistentOptions(_ cause: String, _ remedy: String) -> EtcdError {
    EtcdError(.invalidArgument, "the TLS options are inconsistent", cause: cause, remedy: remedy)
  }
}
