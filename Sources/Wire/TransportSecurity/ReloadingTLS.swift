import EtcdAPI
import GRPCWire
import Logging
import NIOCore
import NIOSSL
import Synchronization

/// The TLS configuration of a server's ports. Its files are checked for changes at each new connection.
///
/// The server's certificates, the CAs and the revocation list are reloaded separately, so that a half-finished renewal
/// doesn't delay a revocation.
public final class ReloadingTLS: Sendable {
  private let settings: TLSSettings
  private let material: Reloading<TLSMaterial>  // The server's own certificates and keys.
  /// The trusted CAs; nil if no certificate is verified.
  private let authorities: Reloading<TrustedCAs>?
  private let revocations: Reloading<RevocationList?>
  /// The current context for incoming connections; nil until a client connects.
  private let sessionContext = Mutex<SessionContext?>(nil)

  /// - Throws: an error that names the file that can't be used.
  public init(_ settings: TLSSettings, logger: Logger) throws(EtcdError) {
    self.settings = settings
    let ownFiles = [
      settings.certificateFile, settings.keyFile, settings.clientPair?.certificateFile, settings.clientPair?.keyFile,
    ]
    material = try Reloading("cert-file", ownFiles, logger) { () throws(EtcdError) in
      let material = try TLSMaterial(settings)
      if let warning = material.warning { logger.warning("\(warning)") }
      return material
    }
    if settings.verifiesClients || (settings.ports == .peers && settings.verifiesServers) {
      authorities = try Reloading("trusted-ca-file", [settings.trustedCAFile], logger) { () throws(EtcdError) in
        let trusted = try TrustedCAs.read(settings.trustedCAFile, from: settings.flag("trusted-ca-file"))
        for warning in trusted.warnings { logger.warning("\(warning)") }
        return trusted
      }
    } else {
      authorities = nil
    }
    revocations = try Reloading("crl-file", [settings.revocationFile], logger, onFailure: "refusing all certificates") {
      () throws(EtcdError) in
      try settings.revocationFile.map { file throws(EtcdError) in
        try RevocationList(file: file, from: settings.clientFlag("crl-file"))
      }
    }
  }

  /// The settings for a listener.
  public var serverTLS: ServerTLS { serverTLS(checkingAddresses: settings.checksPeerAddresses) }

  /// - Parameter checkingAddresses: whether a certificate must be valid for the address that it connects from.
  public func serverTLS(checkingAddresses: Bool) -> ServerTLS {
    ServerTLS(
      makeSide: serverSide,
      identify: { [settings] certificate, address, loop in
        guard let certificate = ParsedCertificate(certificate) else {
          return loop.makeFailedFuture(NIOSSLError.failedToLoadCertificate)
        }
        let identity = Peer.Certificate(commonName: certificate.subjectName.commonName ?? "")
        guard checkingAddresses, let address = address.flatMap(PeerAddress.init) else {
          return loop.makeSucceededFuture(identity)
        }
        return address.check(certificate, of: settings.otherSide, on: loop).map { identity }
      })
  }

  private func serverSide() throws -> TLSSide {
    let material = material.current()
    let verification = verifier(for: .clientAuth)
    let versions = [material.version] + (verification?.versions ?? [])
    // Reuse the context while it is valid, so that clients can resume their TLS sessions.
    let current = try sessionContext.withLock { cached in
      if let cached, cached.isValid(for: versions) { return cached }
      let new = try SessionContext(material.value.configuration, versions: versions)
      cached = new
      return new
    }
    guard settings.verifiesClients, let verifier = verification?.verifier else { return TLSSide(current.context) }
    return TLSSide(current.context) { chain in current.recordAccepted(try verifier.verify(chain)) }
  }

  /// The settings for a connection to another member.
  ///
  /// - Parameter host: the name or address in its URL.
  public func clientSide(for host: String) -> TLSSide {
    guard let context = material.current().value.clientContext else {
      preconditionFailure("the settings of client ports can't open connections")
    }
    var verifier = verifier(for: .serverAuth)?.verifier
    verifier?.host = host
    return TLSSide(context, verifier: verifier)
  }

  /// - Returns: the verifier, and version numbers that change when its files are reloaded; nil if nothing is verified.
  private func verifier(for usage: CertificateUsage) -> (verifier: CertificateVerifier, versions: [Int])? {
    guard let trusted = authorities?.current() else { return nil }
    let revoked = revocations.current()
    var verifier = CertificateVerifier(
      of: settings.otherSide, for: usage, trusting: trusted.value)
    verifier.revocations = revoked.value
    verifier.revocationListError = revoked.problem
    verifier.allowedHostnames = .init(
      names: settings.allowedHostnames, flag: settings.clientFlag("cert-allowed-hostname"))
    verifier.allowedCommonNames = .init(
      names: settings.allowedCommonNames, flag: settings.clientFlag("cert-allowed-cn"))
    return (verifier, [trusted.version, revoked.version])
  }
}

extension TLSSide {
  /// Creates the client's side of a connection.
  ///
  /// - Parameter verifier: nil to accept any server.
  public init(_ context: NIOSSLContext, verifier: CertificateVerifier?) {
    self.init(context) { _ = try verifier?.verify($0) }
  }
}
