extension TestCertificates {
  /// A config file for a server that requires client certificates.
  public static var mutualTLSConfiguration: String {
    let certificates = TestCertificates.shared
    return """
      client-transport-security:
        cert-file: \(certificates.server.certificate)
        key-file: \(certificates.server.key)
        trusted-ca-file: \(certificates.authority.certificate)
        client-cert-auth: true
        client-cert-file: \(certificates.client.certificate)
        client-key-file: \(certificates.client.key)
      """
  }
}
