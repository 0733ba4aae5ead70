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
    // etcd generates P-521 keys, which gRPC clients in C++ and Python refuse.
    let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
    let name = try DistinguishedName { OrganizationName("etcd") }
    let names = hosts.map { host in
      NetworkAddress.bytes(ofIP: host).map { GeneralName.ipAddress(.init(contentBytes: $0[...])) } ?? .dnsName(host)
    }
    let extensions = try Certificate.Extensions {
      Critical(KeyUsage(digitalSignature: true, keyCertSign: true))
      // A CA, so that clients accept it as --cacert. Some refuse etcd's, which aren't.
      Critical(BasicConstraints.isCertificateAuthority(maxPathLength: nil))
      try ExtendedKeyUsage([.serverAuth])
      SubjectAlternativeNames(names)
    }
    let whole = try Certificate(
      version: .v3, serialNumber: .init(), publicKey: key.publicKey, notValidBefore: start, notValidAfter: end,
      issuer: name, subject: name, extensions: extensions, issuerPrivateKey: key)
    certificate = try whole.serializeAsPEM().pemString + "\n"
    self.key = try key.serializeAsPEM().pemString + "\n"
  }
}
