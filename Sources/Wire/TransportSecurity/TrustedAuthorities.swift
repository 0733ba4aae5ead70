import DiskIO
import Essentials
import EtcdAPI
import GRPCWire
import NIOSSL
import Platform
import SwiftASN1

extension PEMFile {
  /// The certificates as authorities to trust.
  ///
  /// - Returns: at least one.
  public func authorities() throws(Problem) -> [NIOSSLCertificate] { try certificates().map(\.trusted) }
}

extension NIOSSLCertificate {
  /// The same certificate with OpenSSL's mark for a trusted one. Without it, BoringSSL trusts only authorities that
  /// signed themselves. Go's programs, and so etcd's, trust every certificate that they are given as an authority.
  ///
  ///     certificate, SEQUENCE { SEQUENCE { serverAuth, clientAuth } }
  fileprivate var trusted: NIOSSLCertificate {
    let uses = ASN1Group([CertificateUsage.serverAuth.identifier, CertificateUsage.clientAuth.identifier])
    guard let bytes = try? toDERBytes() + ASN1Group([uses]).derBytes() else { return self }
    let text = PEMDocument(type: "TRUSTED CERTIFICATE", derBytes: bytes).pemString + "\n"
    return (try? NIOSSLCertificate.fromPEMBytes(Array(text.utf8)))?.first ?? self
  }
}

extension TLSConfiguration {
  /// Trusts the authorities that this machine trusts.
  ///
  /// - Parameter flag: the one that names an authority instead.
  /// - Throws: if there are none, because no certificate could be verified.
  public mutating func trustSystemAuthorities(orGive flag: String) throws(EtcdError) {
    #if canImport(Darwin)
      trustRoots = .default
    #else
      let found = SystemAuthorities.certificates()
      if found.isEmpty {
        throw EtcdError(
          .invalidArgument, "no certificate can be verified",
          cause: "there are no certificate authorities on this machine",
          remedy:
            "install them (usually the package ca-certificates), name their file in SSL_CERT_FILE, or give \(flag)")
      }
      trustRoots = .certificates(found)
    #endif
  }
}

/// The authorities that a Linux machine trusts, found in the same places as by Go's programs.
///
///     SSL_CERT_FILE   the file to read instead of the system's
///     SSL_CERT_DIR    the folders to read instead of the system's, separated by colons
enum SystemAuthorities {
  private static let files = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
    "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
  ]
  private static let folders = ["/etc/ssl/certs", "/etc/pki/tls/certs"]

  static func certificates() -> [NIOSSLCertificate] {
    let givenFile = variable("SSL_CERT_FILE")
    let givenFolders = variable("SSL_CERT_DIR")?.split(separator: ":").map(String.init)
    var found = (givenFile.map { [$0] } ?? files).lazy.map(certificates(in:)).first { !$0.isEmpty } ?? []
    // The system's folders hold what its file holds.
    if givenFile == nil, givenFolders == nil, !found.isEmpty { return found }
    for folder in givenFolders ?? folders {
      for name in (try? PosixDisk().list(folder)) ?? [] { found += certificates(in: "\(folder)/\(name)") }
    }
    return found.map(\.trusted)
  }

  private static func certificates(in file: String) -> [NIOSSLCertificate] {
    guard let bytes = try? PosixDisk().read(file) else { return [] }
    return PEMFile(bytes).usableCertificates
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }
}
