import EtcdAPI
import GRPCWire
import NIOCore
import NIOHTTP1
import NIOSSL
import TransportSecurity

/// Connects to other members.
struct Dialer {
  let loop: any EventLoop
  /// This member's TLS configuration; nil if it has no peer certificates.
  let tls: ReloadingTLS?

  /// The time to connect, as in etcd with its standard election timeout.
  private static let timeout = TimeAmount.seconds(2)

  /// The TLS context for a member without peer certificates. Static, so that the system's CAs are read only once.
  private static let defaultContext = Result { try NIOSSLContext(configuration: .client()) }
  private static let systemVerifier = CertificateVerifier(
    of: "the peer", for: .serverAuth, trusting: TrustedCAs(systemCAsSuggesting: "--peer-trusted-ca-file"))

  /// - Parameter then: called once, on the event loop.
  func connect(to url: EtcdURL, then: @escaping (Result<HTTPConnection, PeerFailure>) -> Void) {
    let connected = url.networkAddress.connect(on: loop, timeout: Self.timeout)
    connected.assumeIsolated().whenComplete { result in
      switch result {
      case .failure(let error): then(.failure(PeerFailure(error)))
      case .success(let channel):
        do {
          try setUp(channel, url, then)
        } catch {
          channel.close(promise: nil)
          then(.failure(PeerFailure(error)))
        }
      }
    }
  }

  private func setUp(
    _ channel: any Channel, _ url: EtcdURL, _ then: @escaping (Result<HTTPConnection, PeerFailure>) -> Void
  ) throws {
    let pipeline = channel.pipeline.syncOperations
    if url.scheme.isTLS { try pipeline.addHandlers(clientTLS(for: url).clientHandlers(serverName: url.serverName)) }
    try pipeline.addHTTPClientHandlers()
    try pipeline.addHandler(HTTPConnection(url, timeout: Self.timeout, whenReady: then))
  }

  private func clientTLS(for url: EtcdURL) throws -> TLSSide {
    if let tls { return tls.clientSide(for: url.certifiedHost) }
    var verifier = Self.systemVerifier
    verifier.host = url.certifiedHost
    return TLSSide(try Self.defaultContext.get(), verifier: verifier)
  }
}
