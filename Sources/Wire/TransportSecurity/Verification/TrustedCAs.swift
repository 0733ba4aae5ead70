import DiskIO
import EtcdAPI
import Platform

/// The trust anchors, at which a chain may end. As in Go, an anchor need not be self-signed, and an anchor that is not
/// a CA can verify only itself.
public struct TrustedCAs: Sendable {
  private let forServers: CertificatePool
  private let forClients: CertificatePool
  /// The command-line flag that names the CA file, for error messages.
  let flag: String
  /// The certificates in the CA file; empty if the system's CAs are used.
  public let given: [ParsedCertificate]
  /// A warning for each certificate in the file that was skipped.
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
  /// - Parameter flag: the flag with which the user could specify other CAs, for error messages.
  public init(systemCAsSuggesting flag: String) {
    forServers = SystemCAs.read()
    forClients = forServers
    self.flag = flag
    given = []
    warnings = []
  }

  func pool(for usage: CertificateUsage) -> CertificatePool { usage == .serverAuth ? forServers : forClients }

  /// Reads the CAs in the file, or the system's CAs if `file` is nil.
  ///
  /// - Throws: if the file can't be used, or if there is no file and the system has no CAs.
  public static func read(_ file: String?, from flag: String, containing bytes: [UInt8]? = nil) throws(EtcdError)
    -> TrustedCAs
  {
    if let file { return try TrustedCAs(file: file, from: flag, containing: bytes) }
    let system = TrustedCAs(systemCAsSuggesting: flag)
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
    let file = environmentVariable("SSL_CERT_FILE") ?? files.first { FileStamp($0) != nil }
    let searchedFolders = environmentVariable("SSL_CERT_DIR")?.split(separator: ":").map(String.init) ?? folders
    let inFolders = searchedFolders.flatMap { folder in
      let names = (try? PosixDisk().list(folder)) ?? []
      return names.map { "\(folder)/\($0)" }
    }
    // Skip duplicates: the directories hold several links to each file, and the bundle repeats their certificates.
    var seenFiles: Set<FileStamp?> = []
    var seenCertificates: Set<[UInt8]> = []
    var certificates: [ParsedCertificate] = []
    for path in [file].compactMap(\.self) + inFolders {
      let isNewFile = seenFiles.insert(FileStamp(path)).inserted
      guard isNewFile, let bytes = try? PosixDisk().read(path, limit: .standard) else { continue }
      for der in PEMBlock.contents(labelled: "CERTIFICATE", in: bytes) {
        let isNewCertificate = seenCertificates.insert(der).inserted
        if isNewCertificate, let certificate = ParsedCertificate(der) { certificates.append(certificate) }
      }
    }
    return CertificatePool(certificates)
  }

  private static func environmentVariable(_ name: String) -> String? {
    guard let pointer = getenv(name) else { return nil }
    let value = String(cString: pointer)
    return value.isEmpty ? nil : value
  }
}
