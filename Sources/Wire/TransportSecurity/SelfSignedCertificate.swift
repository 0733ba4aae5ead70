import Crypto
import Essentials
import GRPCWire
import Platform
import SwiftASN1

/// A self-signed certificate and its key, both in PEM.
struct SelfSignedCertificate {
  let certificate: String
  let key: String

  /// - Parameter hosts: the DNS names and addresses that it is valid for; at least one.
  init(for hosts: [String], from start: time_t, until end: time_t) throws {
    // etcd generates P-521 keys, which gRPC clients in C++ and Python refuse.
    let key = P256.Signing.PrivateKey()
    let ecdsaWithSHA256 = ASN1Group([[1, 2, 840, 10045, 4, 3, 2] as ASN1ObjectIdentifier])
    let organization = ASN1Group([ASN1ObjectIdentifier.NameAttributes.organizationName, ASN1UTF8String("etcd")])
    let name = ASN1Group([ASN1Group([organization], as: .set)])
    let serial: ArraySlice<UInt8> = [1] + (0..<15).map { _ in UInt8.random(in: 0...255) }
    // TBSCertificate in RFC 5280. Version 3 has the number 2.
    let body = try ASN1Group([
      ASN1Group([2], as: Self.tag(0)), serial, ecdsaWithSHA256, name, ASN1Group([Self.time(start), Self.time(end)]),
      name, ASN1Any(derEncoded: Array(key.publicKey.derRepresentation)),
      ASN1Group([Self.extensions(for: hosts)], as: Self.tag(3)),
    ])
    let signature = try key.signature(for: body.derBytes()).derRepresentation
    let whole = ASN1Group([body, ecdsaWithSHA256, ASN1BitString(bytes: ArraySlice(signature))])
    certificate = try PEMDocument(type: "CERTIFICATE", derBytes: whole.derBytes()).pemString + "\n"
    self.key = key.pemRepresentation + "\n"
  }

  private static func extensions(for hosts: [String]) throws -> ASN1Group {
    func item(_ id: ASN1ObjectIdentifier, isCritical: Bool = false, _ value: some DERSerializable) throws -> ASN1Group {
      let content = ASN1OctetString(contentBytes: try value.derBytes()[...])
      return ASN1Group(isCritical ? [id, true, content] : [id, content])
    }
    let names = try hosts.map { host in
      let address = NetworkAddress.bytes(ofIP: host)
      let content = ASN1OctetString(contentBytes: ArraySlice(address ?? Array(host.utf8)))
      return try ASN1Any(erasing: content, withIdentifier: tag(address == nil ? 2 : 7))
    }
    return try ASN1Group([
      // keyUsage: digitalSignature and keyCertSign.
      item("2.5.29.15", isCritical: true, ASN1BitString(bytes: [0b1000_0100], paddingBits: 2)),
      // basicConstraints: an authority, so that clients accept it as --cacert. They refuse etcd's, which aren't.
      item("2.5.29.19", isCritical: true, ASN1Group([true])),
      // extKeyUsage.
      item("2.5.29.37", ASN1Group([CertificateUsage.serverAuth.identifier])),
      // subjectAltName.
      item("2.5.29.17", ASN1Group(names)),
    ])
  }

  private static func tag(_ number: UInt) -> ASN1Identifier {
    ASN1Identifier(tagWithNumber: number, tagClass: .contextSpecific)
  }

  /// From 2050 on, the year has four digits.
  private static func time(_ time: time_t) throws -> any DERSerializable {
    var (time, parts) = (time, tm())
    gmtime_r(&time, &parts)
    let (year, month, day) = (Int(parts.tm_year) + 1900, Int(parts.tm_mon) + 1, Int(parts.tm_mday))
    let (hours, minutes, seconds) = (Int(parts.tm_hour), Int(parts.tm_min), Int(parts.tm_sec))
    if year < 2050 {
      return try UTCTime(year: year, month: month, day: day, hours: hours, minutes: minutes, seconds: seconds)
    }
    return try GeneralizedTime(
      year: year, month: month, day: day, hours: hours, minutes: minutes, seconds: seconds, fractionalSeconds: 0)
  }
}
