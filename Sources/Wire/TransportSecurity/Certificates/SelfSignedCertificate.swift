import Crypto
import Essentials
import GRPCWire
import SwiftASN1
import X509

/// A self-signed certificate and its key, both in PEM.
struct SelfSignedCertificate {
  let certificate: String
  let key: String

  /// - Parameter hosts: the DNS names and addresses that it is valid for; at least one.
  init(for hosts: [String], from start: Date, until end: Date) throws {
    // Use P-256, because gRPC clients in C++ and Python refuse the P-521 keys that etcd generates.
    let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
    let name = try DistinguishedName { OrganizationName("etcd") }
    let names = hosts.map { host -> GeneralName in
      guard let address = NetworkAddress.bytes(ofIP: host) else { return .dnsName(host) }
      return .ipAddress(.init(contentBytes: address[...]))
    }
    let extensions = try Certificate.Extensions {
      Critical(KeyUsage(digitalSignature: true, keyCertSign: true))
      // Unlike etcd, mark the certificate as a CA, because some clients accept nothing else as --cacert.
      Critical(BasicConstraints.isCertificateAuthority(maxPathLength: nil))
      try ExtendedKeyUsage([.serverAuth])
      SubjectAlternativeNames(names)
    }
    let signed = try Certificate(
      version: .v3, serialNumber: .init(), publicKey: key.publicKey, notValidBefore: start, notValidAfter: end,
      issuer: name, subject: name, extensions: extensions, issuerPrivateKey: key)
    certificate = try signed.serializeAsPEM().pemString + "\n"
    self.key = try key.serializeAsPEM().pemString + "\n"
  }
}
