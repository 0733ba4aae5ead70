import Foundation

/// Certificates for TLS tests, created once per process: pairs of `NAME.pem` and `NAME.key`.
public struct TestCertificates: Sendable {
  private let folder: TemporaryFolder

  /// Signed by ``authority``, valid for localhost and 127.0.0.1.
  public var server: Pair { pair("server") }
  /// Signed by ``authority``; its common name is `client`.
  public var client: Pair { pair("client") }
  /// Like ``server``, but valid only from 2020-01-01 to 2021-01-01.
  public var expired: Pair { pair("expired") }
  /// Like ``server``, but valid only for `elsewhere.example` and 127.9.9.9.
  public var wrongName: Pair { pair("wrongname") }
  /// Like ``server``, but valid only for the name localhost.
  public var localhost: Pair { pair("localhost") }
  /// Like ``server``, with another kind of key than the P-256 of all others; also valid for clients.
  public func server(withKey kind: KeyKind) -> Pair { pair("server-\(kind)") }
  /// Like ``client``, but valid only from 2020-01-01 to 2021-01-01.
  public var expiredClient: Pair { pair("expiredclient") }
  /// Like ``client``, and valid for `client.example`, `*.clients.example` and 127.0.0.1.
  public var namedClient: Pair { pair("namedclient") }
  /// Like ``client``, but revoked in ``revocationList`` and ``binaryRevocationList``.
  public var revokedClient: Pair { pair("revokedclient") }
  /// The authority's revocation list, as PEM and as DER.
  public var revocationList: String { folder.file("revoked.pem") }
  public var binaryRevocationList: String { folder.file("revoked.der") }
  /// A client certificate signed by ``otherAuthority``.
  public var strangeClient: Pair { pair("strangeclient") }
  /// The certificate authority of servers and clients.
  public var authority: Pair { pair("authority") }
  public var otherAuthority: Pair { pair("otherauthority") }
  /// An authority signed by ``authority``.
  public var intermediate: Pair { pair("intermediate") }
  /// Like ``server``, and ``client``, but signed by ``intermediate``.
  public var issued: Pair { pair("issued") }
  /// Like ``server``, but valid only for the name `my_etcd`, as containers may have.
  public var underscore: Pair { pair("underscore") }

  /// Like ``server``, with an RSA key whose key usage is only keyEncipherment.
  public var enciphering: Pair { pair("enciphering") }
  /// Like ``server``, with anyExtendedKeyUsage instead of serverAuth and clientAuth.
  public var anyUsage: Pair { pair("anyusage") }
  /// Like ``anyUsage``, but signed by ``otherAuthority``.
  public var strangeAnyUsage: Pair { pair("strangeanyusage") }
  /// Like ``server``, but only for signing code.
  public var wrongUsage: Pair { pair("wrongusage") }

  public enum KeyKind: Sendable, CaseIterable {
    case p384
    /// The kind that etcd's `--auto-tls` generates.
    case p521
    case rsa
    case ed25519
  }

  public struct Pair: Sendable {
    public var certificate: String
    public var key: String

    public init(certificate: String, key: String) {
      self.certificate = certificate
      self.key = key
    }

    /// Overwrites both files, as a renewal does.
    public func replace(with new: Pair) throws {
      for (source, target) in [(new.key, key), (new.certificate, certificate)] {
        try Data(contentsOf: URL(filePath: source)).write(to: URL(filePath: target), options: .atomic)
      }
    }
  }

  public static let shared: TestCertificates = {
    do {
      return try TestCertificates()
    } catch {
      fatalError("cannot make test certificates: \(error)")
    }
  }()

  private func pair(_ name: String) -> Pair {
    Pair(certificate: folder.file("\(name).pem"), key: folder.file("\(name).key"))
  }

  private init() throws {
    folder = TemporaryFolder.lasting("etch-certificates")
    let authority = try save("authority", IssuedCertificate(authority: "etch test authority"))
    let other = try save("otherauthority", IssuedCertificate(authority: "etch test otherauthority"))
    let intermediate = try save("intermediate", IssuedCertificate(authority: "intermediate", by: authority))
    let year2020 = Date(timeIntervalSince1970: 1_577_836_800)...Date(timeIntervalSince1970: 1_609_459_200)
    // Generating it takes long in a debug build, so two certificates share it.
    let rsaKey = try IssuedCertificate.Key(.rsa)

    @discardableResult
    func issue(
      _ name: String, _ extensions: IssuedCertificate.Extension..., by issuer: IssuedCertificate? = nil,
      key: IssuedCertificate.Key? = nil, validity: ClosedRange<Date>? = nil
    ) throws -> IssuedCertificate {
      try save(name, IssuedCertificate(name, extensions, by: issuer ?? authority, key: key, validity: validity))
    }
    let loopback = IssuedCertificate.Extension.names("localhost", address: [127, 0, 0, 1])
    try issue("server", .serverAndClient, loopback)
    try issue("expired", .serverAndClient, loopback, validity: year2020)
    try issue("wrongname", .serverAndClient, .names("elsewhere.example", address: [127, 9, 9, 9]))
    try issue("localhost", .serverAndClient, .names("localhost"))
    try issue("issued", .serverAndClient, loopback, by: intermediate)
    try issue("underscore", .serverAndClient, .names("my_etcd"))
    try issue("enciphering", .keyEncipherment, .serverAndClient, loopback, key: rsaKey)
    try issue("anyusage", .anyUsage, loopback)
    try issue("strangeanyusage", .anyUsage, loopback, by: other)
    try issue("wrongusage", .codeSigning, loopback)
    for kind in KeyKind.allCases {
      try issue("server-\(kind)", .serverAndClient, loopback, key: kind == .rsa ? rsaKey : .init(kind))
    }
    try issue("client", .client)
    try issue("strangeclient", .client, by: other)
    try issue("expiredclient", .client, validity: year2020)
    try issue("namedclient", .client, .names("client.example", "*.clients.example", address: [127, 0, 0, 1]))

    let list = try authority.revocationList(of: issue("revokedclient", .client))
    try Data(Encoded.pem("X509 CRL", list).utf8).write(to: URL(filePath: revocationList))
    try Data(list).write(to: URL(filePath: binaryRevocationList))
  }

  private func save(_ name: String, _ certificate: IssuedCertificate) throws -> IssuedCertificate {
    try folder.write(Encoded.pem("CERTIFICATE", certificate.der), to: "\(name).pem")
    chmod(try folder.write(certificate.key.privatePEM + "\n", to: "\(name).key"), 0o600)
    return certificate
  }
}
