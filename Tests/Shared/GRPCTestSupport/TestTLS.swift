import NIOSSL
import TestSupport

@testable import GRPCWire

/// TLS contexts with the test certificates.
enum TestTLS {
  static func serverContext(
    _ pair: TestCertificates.Pair = TestCertificates.shared.server, asking: CertificateVerification = .none
  ) throws -> NIOSSLContext {
    var configuration = TLSConfiguration.makeServerConfiguration(
      certificateChain: try NIOSSLCertificate.fromPEMFile(pair.certificate).map { .certificate($0) },
      privateKey: .privateKey(try NIOSSLPrivateKey(file: pair.key, format: .pem)))
    configuration.applicationProtocols = ServerTLS.applicationProtocols
    configuration.certificateVerification = asking
    configuration.trustRoots = .file(TestCertificates.shared.authority.certificate)
    return try NIOSSLContext(configuration: configuration)
  }

  static func serving(_ context: NIOSSLContext) -> ServerTLS { ServerTLS(makeSide: { TLSSide(context) }) }

  static func clientContext(
    _ pair: TestCertificates.Pair? = nil, applicationProtocols: [String] = ["h2"]
  ) throws -> NIOSSLContext {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.trustRoots = .file(TestCertificates.shared.authority.certificate)
    configuration.applicationProtocols = applicationProtocols
    if let pair {
      configuration.certificateChain = try NIOSSLCertificate.fromPEMFile(pair.certificate).map { .certificate($0) }
      configuration.privateKey = .privateKey(try NIOSSLPrivateKey(file: pair.key, format: .pem))
    }
    return try NIOSSLContext(configuration: configuration)
  }
}
