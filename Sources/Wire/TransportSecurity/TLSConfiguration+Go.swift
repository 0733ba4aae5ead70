import NIOSSL

extension TLSConfiguration {
  /// A client configuration that leaves the verification of the server to a ``CertificateVerifier``.
  public static func client() -> TLSConfiguration {
    var configuration = makeClientConfiguration()
    configuration.certificateVerification = .noHostnameVerification
    configuration.applyGoDefaults()
    return configuration
  }

  /// - Parameter verifiesClients: whether clients must present a certificate, which a ``CertificateVerifier`` checks.
  static func server(chain: [NIOSSLCertificate], key: NIOSSLPrivateKey, verifiesClients: Bool) -> TLSConfiguration {
    var configuration = makeServerConfiguration(
      certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
    if verifiesClients { configuration.certificateVerification = .noHostnameVerification }
    configuration.applyGoDefaults()
    return configuration
  }

  private mutating func applyGoDefaults() {
    // Give BoringSSL no trusted roots, so that a connection without a verifier fails instead of being accepted.
    trustRoots = .certificates([])
    minimumTLSVersion = .tlsv12
    // BoringSSL's defaults lack P-521 and Ed25519. Go accepts them, and etcd's `--auto-tls` generates P-521 keys.
    curves = [.x25519_MLKEM768, .x25519, .secp256r1, .secp384r1, .secp521r1]
    verifySignatureAlgorithms = [
      .ecdsaSecp256R1Sha256, .rsaPssRsaeSha256, .rsaPkcs1Sha256, .ecdsaSecp384R1Sha384, .rsaPssRsaeSha384,
      .rsaPkcs1Sha384, .ecdsaSecp521R1Sha512, .rsaPssRsaeSha512, .rsaPkcs1Sha512, .ed25519, .rsaPkcs1Sha1,
    ]
  }
}
