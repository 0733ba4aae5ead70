import EtcdAPI
import GRPCWire
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import TransportSecurity

/// Connects to other members.
struct Dialer {
  let loop: any EventLoop
  /// Nil if there is no certificate to show.
  let tls: ReloadingTLS?

  /// The time to connect, as in etcd with its standard election timeout.
  private static let timeout = TimeAmount.seconds(2)

  /// For members that don't ask for a certificate. Loading the system's certificate authorities is slow, so it is done
  /// once.
  private static let plainContext = Result {
    var configuration = TLSConfiguration.makeClientConfiguration()
    configuration.acceptKeysAsGoDoes()
    // If the machine has no authorities, trust none. The handshake then fails with the name of the member's certificate.
    configuration.trustRoots = .certificates([])
    try? configuration.trustSystemAuthorities(orGive: "--peer-trusted-ca-file")
    return try NIOSSLContext(configuration: configuration)
  }

  /// - Parameter then: called once, on the event loop.
  func connect(to url: EtcdURL, then: @escaping (Result<HTTPConnection, PeerFailure>) -> Void) {
    let connected = ClientBootstrap(group: loop)
      .connectTimeout(Self.timeout)
      .connect(to: url.networkAddress)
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
    var check: ((NIOSSLCertificate?) throws -> Void)?
    if url.scheme.isTLS {
      if let tls {
        try pipeline.addHandler(tls.makeClientHandler(serverName: url.serverName))
        check = { try tls.check($0) }
      } else {
        try pipeline.addHandler(
          NIOSSLClientHandler(context: Self.plainContext.get(), serverHostname: url.serverName))
        check = { _ in }
      }
    }
    try pipeline.addHTTPClientHandlers()
    try pipeline.addHandler(HTTPConnection(url, check: check, timeout: Self.timeout, whenReady: then))
  }
}
