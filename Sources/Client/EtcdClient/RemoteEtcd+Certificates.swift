import GRPCWire
import TransportSecurity

extension RemoteEtcd {
  /// The certificate of `--cert`.
  package var ownCertificate: ParsedCertificate? { dialer.tls.ownCertificate }
  /// The certificates of `--cacert`.
  package var authorities: [ParsedCertificate] { dialer.tls.authorities }

  package func usesTLS(at url: String) -> Bool { (try? Endpoint(url)).map(dialer.tls.isUsed(for:)) ?? false }

  package enum PortState: Sendable {
    /// With the certificate that it shows, valid or not; nil without TLS.
    case open(ParsedCertificate?)
    case refused
    /// The server has ended the handshake before it showed a certificate.
    case failsHandshake
    case silent
  }

  /// Connects to a client or peer port, and sends no request.
  package func state(ofPort url: String, within limit: Duration) async -> PortState {
    let (usesTLS, timeout) = (usesTLS(at: url), min(limit, dialer.timeout))
    guard let target = try? dialer.tls.probe(of: Endpoint(url), usingTLS: usesTLS) else { return .silent }
    do throws(GRPCConnectionError) {
      try await GRPCConnection.connect(to: target, on: dialer.loop, timeout: timeout).close(graceful: false)
      return .open(nil)
    } catch {
      switch error {
      case .refused: return .refused
      case .notHTTP2: return .open(nil)
      case .tlsFailed(_, let certificate?): return .open(ParsedCertificate(certificate))
      case .tlsFailed(let cause, nil) where "\(cause)".contains("ALERT"): return .failsHandshake
      default: return .silent
      }
    }
  }
}
