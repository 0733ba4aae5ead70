import DiskIO
import EtcdAPI
import Platform

/// The certificates in which a chain may end. As in Go, they needn't have signed themselves, and one that is not a CA
/// vouches only for itself.
public struct TrustedCAs: Sendable {
  private let forServers: CertificatePool
  private let forClients: CertificatePool
  /// The flag that names their file.
  let flag: String
  /// Those of the file; none for the system's.
  public let given: [ParsedCertificate]
  /// One for each part of the file that was skipped.
  public let warnings: [String]

  /// - Throws: an error that names the file, if it can't be used.
  public init(file: String, from flag: String, containing bytes: [UInt8]? = nil) throws(EtcdError) {
    let bundle = try PEMFile.read(file, from: flag, containing: bytes) { contents throws(PEMFile.Problem) in
      try contents.caBundle()
    }
    given = bundle.entries.filter { !$0.usages.isEmpty }.map(\.certificate)
    forServers = CertificatePool(bundle.certificates(trustedFor: .serverAuth))
    forClients = CertificatePool(bundle.certificates(trustedFor: .clientAuth))
    warnings = bundle.damagedLines.map { "\(file):\($0): skipping a certificate that is truncated or damaged" }
    self.flag = flag
  }

  /// The CAs that this machine trusts; possibly none.
  ///
  /// - Parameter flag: the one that names other CAs instead.
  public init(systemOr flag: String) {
    forServers = SystemCAs.read()
    forClients = forServers
    self.flag = flag
    given = []
    warnings = []
  }

  func pool(for usage: CertificateUsage) -> CertificatePool { usage == .serverAuth ? forServers : forClients }

  /// The CAs in the file, or the system's without one.
  ///
  /// - Throws: if the file can't be used, or the system has none, because no certificate could be verified.
  public static func read(_ file: String?, from flag: String, containing bytes: [UInt8]? = nil) throws(EtcdError)
    -> TrustedCAs
  {
    if let file { return try TrustedCAs(file: file, from: flag, containing: bytes) }
    let system = TrustedCAs(systemOr: flag)
    guard system.forServers.isEmpty else { return system }
    throw EtcdError(
      .invalidArgument, "no certificate can be verified",
      cause: "no CA certificates are installed on this machine",
      remedy: """
        install the system CA bundle (usually the package ca-certificates), or specify a CA bundle with \
        SSL_CERT_FILE or \(flag)
        """
    )
  }
}

/// Finds the machine's CAs where Go's programs do on Linux: in the first of several files, and in some directories.
///
///     SSL_CERT_FILE   the file to read instead of the system's
///     SSL_CERT_DIR    the folders to read instead of the system's, separated by colons
private enum SystemCAs {
  private static let files = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
  ]
  private static let folders = ["/etc/ssl/certs", "/etc/pki/tls/certs"]

  static func read() -> CertificatePool {
    let file = variable("SSL_CERT_FILE") ?? files.first { FileStamp($0) != nil }
    let inFolders = (variable("SSL_CERT_DIR")?.split(separator: ":").map(String.init) ?? folders).flatMap { folder in
      ((try? PosixDisk().list(folder)) ?? []).map { "\(folder)/\($0)" }
    }
    // The directories hold several links to each file, and the file repeats their certificates.
    var seenFiles: Set<FileStamp?> = []
    var seenCertificates: Set<[UInt8]> = []
    let encoded = ([file].compactMap { $0 } + inFolders).filter { seenFiles.insert(FileStamp($0)).inserted }
      .flatMap { PEMBlock.contents(labelled: "CERTIFICATE", in: (try? PosixDisk().read($0, limit: .standard)) ?? []) }
    return CertificatePool(encoded.filter { seenCertificates.insert($0).inserted }.compactMap(ParsedCertificate.init))
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }
}
