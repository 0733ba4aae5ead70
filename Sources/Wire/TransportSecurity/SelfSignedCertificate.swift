import Crypto
import Essentials
import GRPCWire
import Platform

/// A self-signed certificate and its key, both in PEM.
///
/// Only one form of certificate is needed, and a page of DER writes it. A library would make every build slower.
struct SelfSignedCertificate {
  let certificate: String
  let key: String

  /// - Parameter hosts: the DNS names and addresses that it is valid for; at least one.
  init(for hosts: [String], from start: time_t, until end: time_t) throws {
    // etcd generates P-521 keys, which gRPC clients in C++ and Python refuse.
    let key = P256.Signing.PrivateKey()
    let body = Self.body(for: hosts, from: start, until: end, key.publicKey)
    let signature = try key.signature(for: body).derRepresentation
    let whole = DER.sequence(body, Self.algorithm, DER.element(DER.bitString, [0] + signature))
    certificate = """
      -----BEGIN CERTIFICATE-----
      \(Data(whole).base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed]))
      -----END CERTIFICATE-----

      """
    self.key = key.pemRepresentation + "\n"
  }

  /// ecdsa-with-SHA256
  private static let algorithm = DER.sequence(DER.identifier(0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2))

  /// The signed part of the certificate, TBSCertificate in RFC 5280.
  private static func body(
    for hosts: [String], from start: time_t, until end: time_t, _ key: P256.Signing.PublicKey
  ) -> [UInt8] {
    // O=etcd
    let name = DER.sequence(
      DER.element(DER.set, DER.sequence(DER.identifier(0x55, 4, 10), DER.element(DER.utf8String, Array("etcd".utf8)))))
    let hosts = hosts.map { host in
      NetworkAddress.bytes(ofIP: host).map { DER.element(0x87, $0) } ?? DER.element(0x82, Array(host.utf8))
    }
    // Mark it as an authority, so that clients accept it as --cacert. They refuse etcd's, which aren't.
    let extensions = DER.sequence(
      // keyUsage: digitalSignature and keyCertSign.
      makeExtension(15, isCritical: true, DER.element(DER.bitString, [2, 0b1000_0100])),
      // basicConstraints: CA.
      makeExtension(19, isCritical: true, DER.sequence(DER.yes)),
      // extKeyUsage: serverAuth.
      makeExtension(37, DER.sequence(DER.identifier(0x2b, 6, 1, 5, 5, 7, 3, 1))),
      // subjectAltName.
      makeExtension(17, DER.sequence(hosts.flatMap { $0 })))
    return DER.sequence(
      DER.element(0xa0, DER.element(DER.integer, [2])),
      DER.element(DER.integer, [1] + (0..<15).map { _ in UInt8.random(in: 0...255) }), algorithm, name,
      DER.sequence(time(start), time(end)), name, Array(key.derRepresentation), DER.element(0xa3, extensions))
  }

  /// - Parameter number: the last part of the extension's identifier, 2.5.29.number.
  private static func makeExtension(_ number: UInt8, isCritical: Bool = false, _ value: [UInt8]) -> [UInt8] {
    DER.sequence(
      DER.identifier(0x55, 0x1d, number), isCritical ? DER.yes : [], DER.element(DER.octetString, value))
  }

  /// Encodes a time. From 2050 on, the year has four digits.
  private static func time(_ time: time_t) -> [UInt8] {
    var (time, parts) = (time, tm())
    gmtime_r(&time, &parts)
    let isLong = parts.tm_year >= 150
    var text = [CChar](repeating: 0, count: 20)
    let count = strftime(&text, text.count, isLong ? "%Y%m%d%H%M%SZ" : "%y%m%d%H%M%SZ", &parts)
    return DER.element(isLong ? DER.generalizedTime : DER.utcTime, text.prefix(count).map(UInt8.init))
  }
}

/// Writes elements of DER, the counterpart of ``DERReader``.
private enum DER {
  static let (integer, bitString, octetString, utf8String): (UInt8, UInt8, UInt8, UInt8) = (0x02, 0x03, 0x04, 0x0c)
  static let (utcTime, generalizedTime, set): (UInt8, UInt8, UInt8) = (0x17, 0x18, 0x31)
  static let yes = element(0x01, [0xff])

  static func element(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
    let count = content.count
    let length: [UInt8] =
      switch count {
      case ..<0x80: [UInt8(count)]
      case ..<0x100: [0x81, UInt8(count)]
      default: [0x82, UInt8(count >> 8), UInt8(count & 0xff)]
      }
    return [tag] + length + content
  }

  static func sequence(_ parts: [UInt8]...) -> [UInt8] { element(0x30, parts.flatMap { $0 }) }
  static func identifier(_ bytes: UInt8...) -> [UInt8] { element(0x06, bytes) }
}
