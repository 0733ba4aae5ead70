import GRPCWire
import NIOCore
import TransportSecurity

extension RemoteEtcd {
  /// The certificates of `--cert`.
  package var ownChain: CertificateChain? { CertificateChain(dialer.tls.ownCertificates, known: authorities) }

  package var commonName: String? { dialer.tls.ownCertificate?.commonName }
  /// The certificates of `--cacert`.
  package var authorities: [ParsedCertificate] { dialer.tls.authorities }
  /// A warning for each certificate in `--cacert` that was skipped.
  package var tlsWarnings: [String] { dialer.tls.warnings }

  package func usesTLS(at url: String) -> Bool {
    guard let endpoint = try? Endpoint(url) else { return false }
    return dialer.tls.isUsed(for: endpoint)
  }

  package enum PortState: Sendable {
    /// The port accepts connections. Carries the server's certificate chain, whether valid or not; nil without TLS.
    case open(CertificateChain?)
    case refused
    /// The server has ended the handshake before it showed a certificate.
    case failsHandshake
    /// The URL says http and the server uses TLS, or the reverse.
    case wrongScheme(serverUsesTLS: Bool)
    case silent  // No response, or any other failure.
  }

  /// Connects to a client or peer port, and sends no request.
  package func state(ofPort url: String, within limit: Duration) async -> PortState {
    let usesTLS = usesTLS(at: url)
    let timeout = min(limit, dialer.timeout)
    let deadline = ContinuousClock.now + timeout
    let result = await state(ofPort: url, usesTLS: usesTLS, timeout: timeout)
    // A server that expects the other scheme closes the connection at once, which leaves time to try that scheme.
    guard case .silent = result, .now < deadline,
      case .open = await state(ofPort: url, usesTLS: !usesTLS, timeout: deadline - .now)
    else { return result }
    return .wrongScheme(serverUsesTLS: !usesTLS)
  }

  private func state(ofPort url: String, usesTLS: Bool, timeout: Duration) async -> PortState {
    guard let target = try? dialer.tls.probeTarget(for: Endpoint(url), usingTLS: usesTLS) else { return .silent }
    do throws(GRPCConnectionError) {
      try await GRPCConnection.connect(to: target, on: dialer.loop, timeout: timeout).close(graceful: false)
      return .open(nil)
    } catch {
      switch error {
      case .refused: return .refused
      case .notHTTP2(let bytes) where bytes.readableBytesView.starts(with: "HTTP/".utf8): return .open(nil)
      case .tlsFailed(let result as TLSSetup.ProbeResult, _):  // A probe aborts the handshake once it has the chain.
        return .open(CertificateChain(result.certificates, known: authorities))
      case .tlsFailed(let cause, nil) where "\(cause)".contains("ALERT"): return .failsHandshake
      default: return .silent
      }
    }
  }
}
