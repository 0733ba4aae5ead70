import Foundation

/// Certificates for TLS tests, created once per process with the `openssl` command: pairs of `NAME.pem` and `NAME.key`.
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

  public enum KeyKind: String, Sendable, CaseIterable {
    case p384 = "ec_paramgen_curve:P-384"
    /// The kind that etcd's `--auto-tls` generates.
    case p521 = "ec_paramgen_curve:P-521"
    case rsa = "rsa_keygen_bits:2048"
    case ed25519 = ""

    fileprivate var options: [String] {
      let algorithm = self == .rsa ? "RSA" : self == .ed25519 ? "ED25519" : "EC"
      return ["-algorithm", algorithm] + (rawValue.isEmpty ? [] : ["-pkeyopt", rawValue])
    }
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
    folder = TemporaryFolder("etch-certificates")
    AtExit.remove(folder.path)
    try folder.write(Self.configuration(folder: folder.path), to: "openssl.cnf")
    for authority in ["authority", "otherauthority"] {
      try makeKey(authority)
      try openssl(
        "req", "-x509", "-new", "-key", folder.file("\(authority).key"), "-subj", "/CN=etch test \(authority)",
        "-days", "30", "-config", folder.file("openssl.cnf"), "-extensions", "authority", "-out",
        folder.file("\(authority).pem"))
    }
    let (start, end) = ("20200101000000Z", "20210101000000Z")
    try makeCertificate("server", extensions: "server")
    try makeCertificate("client", extensions: "client")
    try makeCertificate("expired", extensions: "server", dates: ["-startdate", start, "-enddate", end])
    try makeCertificate("wrongname", extensions: "elsewhere")
    try makeCertificate("localhost", extensions: "localhost")
    try makeCertificate("intermediate", extensions: "authority")
    try makeCertificate("issued", extensions: "server", authority: "intermediate")
    try makeCertificate("underscore", extensions: "underscore")
    try makeCertificate("enciphering", .rsa, extensions: "enciphering")
    try makeCertificate("anyusage", extensions: "anyusage")
    try makeCertificate("strangeanyusage", extensions: "anyusage", authority: "otherauthority")
    try makeCertificate("wrongusage", extensions: "wrongusage")
    for kind in KeyKind.allCases { try makeCertificate("server-\(kind)", kind, extensions: "server") }
    try makeCertificate("strangeclient", extensions: "client", authority: "otherauthority")
    try makeCertificate("expiredclient", extensions: "client", dates: ["-startdate", start, "-enddate", end])
    try makeCertificate("namedclient", extensions: "namedclient")
    try makeCertificate("revokedclient", extensions: "client")
    // The authority's database contains only the certificate made last.
    try revoke("revokedclient")
  }

  private func makeKey(_ name: String, _ kind: KeyKind? = nil) throws {
    let options = kind?.options ?? ["-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"]
    try openssl(["genpkey"] + options + ["-out", folder.file("\(name).key")])
  }

  private func makeCertificate(
    _ name: String, _ kind: KeyKind? = nil, extensions: String, authority: String = "authority",
    dates: [String] = ["-days", "30"]
  ) throws {
    try makeKey(name, kind)
    try openssl(
      "req", "-new", "-key", folder.file("\(name).key"), "-subj", "/CN=\(name)", "-config",
      folder.file("openssl.cnf"), "-out", folder.file("\(name).csr"))
    try folder.write("", to: "index.txt")
    try openssl(
      [
        "ca", "-batch", "-notext", "-config", folder.file("openssl.cnf"), "-extensions", extensions, "-create_serial",
        "-cert", folder.file("\(authority).pem"), "-keyfile", folder.file("\(authority).key"), "-in",
        folder.file("\(name).csr"), "-out", folder.file("\(name).pem"),
      ] + dates)
  }

  private func revoke(_ name: String) throws {
    let authority = [
      "-config", folder.file("openssl.cnf"), "-cert", folder.file("authority.pem"), "-keyfile",
      folder.file("authority.key"),
    ]
    try openssl(["ca", "-revoke", folder.file("\(name).pem")] + authority)
    try openssl(["ca", "-gencrl", "-crldays", "30", "-out", revocationList] + authority)
    try openssl("crl", "-in", revocationList, "-outform", "DER", "-out", binaryRevocationList)
  }

  private func openssl(_ arguments: String...) throws { try openssl(arguments) }

  private func openssl(_ arguments: [String]) throws {
    let output = try Program.runBlocking("openssl", arguments)
    guard output.status == 0 else { throw Program.Failure("openssl \(arguments.joined(separator: " ")): \(output)") }
  }

  private static func configuration(folder: String) -> String {
    """
    [ca]
    default_ca = maker
    [maker]
    database = \(folder)/index.txt
    new_certs_dir = \(folder)
    serial = \(folder)/serial
    default_md = sha256
    policy = anything
    unique_subject = no
    [anything]
    commonName = supplied
    [req]
    distinguished_name = name
    [name]
    [authority]
    basicConstraints = critical, CA:TRUE
    keyUsage = critical, keyCertSign, cRLSign
    subjectKeyIdentifier = hash
    [server]
    extendedKeyUsage = serverAuth, clientAuth
    subjectAltName = DNS:localhost, IP:127.0.0.1
    [elsewhere]
    extendedKeyUsage = serverAuth, clientAuth
    subjectAltName = DNS:elsewhere.example, IP:127.9.9.9
    [localhost]
    extendedKeyUsage = serverAuth, clientAuth
    subjectAltName = DNS:localhost
    [underscore]
    extendedKeyUsage = serverAuth, clientAuth
    subjectAltName = DNS:my_etcd
    [enciphering]
    keyUsage = critical, keyEncipherment
    extendedKeyUsage = serverAuth, clientAuth
    subjectAltName = DNS:localhost, IP:127.0.0.1
    [anyusage]
    extendedKeyUsage = anyExtendedKeyUsage
    subjectAltName = DNS:localhost, IP:127.0.0.1
    [wrongusage]
    extendedKeyUsage = critical, codeSigning
    subjectAltName = DNS:localhost, IP:127.0.0.1
    [client]
    extendedKeyUsage = clientAuth
    [namedclient]
    extendedKeyUsage = clientAuth
    subjectAltName = DNS:client.example, DNS:*.clients.example, IP:127.0.0.1

    """
  }
}
