import GRPCWire

extension RemoteEtcd {
  /// The certificate of `--cert`.
  package var ownCertificate: CertificateSummary? { dialer.tls.ownCertificate.map(CertificateSummary.init) }
  /// The certificates of `--cacert`.
  package var authorities: [CertificateSummary] { dialer.tls.authorities.map(CertificateSummary.init) }

  package func usesTLS(at url: String) -> Bool { (try? Endpoint(url)).map(dialer.tls.isUsed(for:)) ?? false }

  /// The certificate that a client or peer port shows, valid or not; nil if there is no handshake. Sends no request.
  package func certificate(at url: String) async -> CertificateSummary? {
    guard var target = try? dialer.tls.probe(of: Endpoint(url), usingTLS: true) else { return nil }
    target.accepts = { _ in false }
    do throws(GRPCConnectionError) {
      try await GRPCConnection.connect(to: target, on: dialer.loop, timeout: dialer.timeout).close(graceful: false)
    } catch {
      if case .tlsFailed(_, let certificate?) = error { return CertificateSummary(certificate) }
    }
    return nil
  }
}
