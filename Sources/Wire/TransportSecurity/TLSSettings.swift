import NIOSSL

/// The TLS settings of client ports (`--cert-file` and related flags) or of connections between members
/// (`--peer-cert-file` and related flags).
public struct TLSSettings: Sendable {
  public enum Ports: Sendable {
    case clients
    /// Ports for members, which are servers and clients of each other.
    case peers
  }

  /// The ports that these settings are for. This also decides which flags error messages name.
  public var ports: Ports
  /// The server's certificate and the chain to its CA, in PEM.
  public var certificateFile: String
  public var keyFile: String
  /// The CAs that may sign clients' certificates, in PEM. As in etcd, setting this makes a client certificate
  /// mandatory.
  public var trustedCAFile: String?
  /// Whether clients need a certificate. Without ``trustedCAFile``, the system's CAs may sign it.
  public var requiresClientCertificate = false
  /// The list of revoked client certificates, in PEM or DER.
  public var revocationFile: String?
  /// Host names or addresses, of which a client's certificate must contain one; empty for no such limit.
  public var allowedHostnames: [String] = []
  /// Common names, of which a client's certificate must have one; empty for no such limit.
  public var allowedCommonNames: [String] = []
  /// Whether a peer's certificate must be valid for the address from which the peer connects.
  public var checksPeerAddresses: Bool
  /// Whether to verify the certificates of the members that this one connects to. Generated certificates have no common
  /// CA, so they can't be verified.
  public var verifiesServers = true
  /// Another certificate for connections that this member opens; nil to use the server's.
  public var clientPair: (certificateFile: String, keyFile: String)?
  public var minimumVersion = TLSVersion.tlsv12
  public var maximumVersion: TLSVersion?
  /// The IANA names of the allowed cipher suites; empty for the default ones. Those of TLS 1.3 are always allowed.
  public var cipherSuites: [String] = []

  public init(certificateFile: String, keyFile: String, for ports: Ports = .clients) {
    self.certificateFile = certificateFile
    self.keyFile = keyFile
    self.ports = ports
    checksPeerAddresses = ports == .peers
  }

  /// The name of a flag about the server, such as `--cert-file` or `--peer-cert-file`.
  func flag(_ name: String) -> String { (ports == .clients ? "--" : "--peer-") + name }

  /// The name of a flag about clients, such as `--client-crl-file` or `--peer-crl-file`.
  func clientFlag(_ name: String) -> String { (ports == .clients ? "--client-" : "--peer-") + name }

  /// The name of the first flag that is set and works only with client certificates; nil if there is none.
  var flagRequiringClientCertificates: String? {
    if !allowedHostnames.isEmpty { return clientFlag("cert-allowed-hostname") }
    if !allowedCommonNames.isEmpty { return clientFlag("cert-allowed-cn") }
    return revocationFile == nil ? nil : clientFlag("crl-file")
  }

  /// How messages refer to the other end of a connection.
  var otherSide: String { ports == .clients ? "the client" : "the peer" }

  var verifiesClients: Bool { requiresClientCertificate || trustedCAFile != nil }

  /// Reads etcd's names of TLS versions, `TLS1.2` and `TLS1.3`.
  public static func version(_ name: String) -> TLSVersion? {
    switch name {
    case "TLS1.2": .tlsv12
    case "TLS1.3": .tlsv13
    default: nil
    }
  }

  /// The cipher suites of TLS 1.2 and earlier.
  static let knownCipherSuites: [String: NIOTLSCipher] = [
    "TLS_RSA_WITH_AES_128_CBC_SHA": .TLS_RSA_WITH_AES_128_CBC_SHA,
    "TLS_RSA_WITH_AES_256_CBC_SHA": .TLS_RSA_WITH_AES_256_CBC_SHA,
    "TLS_RSA_WITH_AES_128_GCM_SHA256": .TLS_RSA_WITH_AES_128_GCM_SHA256,
    "TLS_RSA_WITH_AES_256_GCM_SHA384": .TLS_RSA_WITH_AES_256_GCM_SHA384,
    "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA": .TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA,
    "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA": .TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA,
    "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA": .TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA,
    "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA": .TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA,
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256": .TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
    "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384": .TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
    "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256": .TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384": .TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256": .TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305": .TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256": .TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305": .TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
  ]
}
