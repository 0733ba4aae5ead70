import EtcdAPI
import GRPCWire
import NIOCore
import Platform

/// Connects to endpoints with the configured TLS and timeout, and finds out why a connection failed.
struct Dialer: Sendable {
  let loop: any EventLoop
  let executor: EventLoopTaskExecutor
  /// The time limit for establishing the TCP connection.
  let timeout: Duration
  let keepAlive: GRPCKeepAlive
  let tls: TLSSetup
  let improveRemedy: RemoteEtcd.Configuration.RemedyImprover
  let identityWatches = IdentityWatchLog()

  /// The time limit for TLS and the server's first response, as in gRPC's clients. A call's own deadline still applies.
  private static let handshakeTimeout = Duration.seconds(20)

  /// - Parameter whenDialled: called when the endpoint has accepted a TCP connection. Its argument is the failure to
  ///   report if the server then stays silent.
  func connect(
    to endpoint: Endpoint, whenDialled: @escaping @Sendable (ConnectionFailure) -> Void = { _ in }
  ) async throws(ConnectionFailure) -> GRPCConnection {
    let target: GRPCTarget
    do throws(EtcdError) {
      target = try tls.target(for: endpoint)
    } catch {
      throw ConnectionFailure(cause: error.cause ?? error.message, remedy: error.remedy ?? "", kind: .certificate)
    }
    do throws(GRPCConnectionError) {
      return try await GRPCConnection.connect(
        to: target, on: loop, dialTimeout: timeout, timeout: max(timeout, Self.handshakeTimeout), keepAlive: keepAlive,
        maxMessageSize: min(SizeLimit.response.bytes, Int(Int32.max))
      ) {
        whenDialled(ConnectionFailure(.timedOut(isConnected: true), endpoint, tls))
      }
    } catch {
      var failure = await explain(error, endpoint)
      failure.remedy = improveRemedy(failure.kind, endpoint.text, failure.remedy)
      throw failure
    }
  }

  private func explain(_ error: GRPCConnectionError, _ endpoint: Endpoint) async -> ConnectionFailure {
    let usesTLS = tls.isUsed(for: endpoint)
    switch error {
    case .closedDuringHandshake, .notHTTP2, .tlsFailed(_, peerCertificate: nil):
      // These errors may mean that only one side uses TLS, so test whether the server accepts the other scheme.
      if await accepts(tls: !usesTLS, endpoint) { return .wrongScheme(endpoint, serverUsesTLS: !usesTLS) }
    default: break
    }
    return ConnectionFailure(error, endpoint, tls)
  }

  /// Whether the endpoint speaks the given protocol: TLS if `usesTLS` is true, and plain HTTP/2 otherwise.
  private func accepts(tls usesTLS: Bool, _ endpoint: Endpoint) async -> Bool {
    guard let probe = try? tls.probeTarget(for: endpoint, usingTLS: usesTLS) else { return false }
    do throws(GRPCConnectionError) {
      let connection = try await GRPCConnection.connect(to: probe, on: loop, timeout: timeout)
      connection.close(graceful: false)
      return true
    } catch {
      // A probe ends once the server has shown its certificate.
      if case .tlsFailed(_, peerCertificate: .some) = error { return true }
      return false
    }
  }
}
