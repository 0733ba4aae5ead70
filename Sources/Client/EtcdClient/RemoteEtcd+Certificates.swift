import GRPCWire
import TransportSecurity

extension RemoteEtcd {
  /// The certificate of `--cert`.
  package var ownCertificate: ParsedCertificate? { dialer.tls.ownCertificate }
  /// The certificates of `--cacert`.
  package var authorities: [ParsedCertificate] { dialer.tls.authorities }

  package func usesTLS(at url: String) -> Bool { (try? Endpoint(url)).map(dialer.tls.isUsed(for:)) ?? false }

  /// The certificate that a client or peer port shows, valid or not; nil if there is no handshake. Sends no request.
  package func certificate(at url: String, within limit: Duration) async -> ParsedCertificate? {
    guard let target = try? dialer.tls.probe(of: Endpoint(url), usingTLS: true) else { return nil }
    do throws(GRPCConnectionError) {
      try await GRPCConnection.connect(to: target, on: dialer.loop, timeout: min(limit, dialer.timeout)).close(graceful: false)
    } catch {
      if case .tlsFailed(_, let certificate?) = error { return ParsedCertificate(certificate) }
    }
    return nil
  }
}
