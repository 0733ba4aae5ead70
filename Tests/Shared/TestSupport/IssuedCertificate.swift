internal import Crypto
internal import CryptoExtras
import Foundation

/// An ordinary X.509 certificate with its key, created without an external program.
struct IssuedCertificate {
  let key: Key
  private(set) var der: [UInt8] = []
  private let subject: [UInt8]
  private let serial = Encoded.item(2, [1] + withUnsafeBytes(of: UUID().uuid, Array.init))

  private static let ecdsaWithSHA256 = Encoded.sequence(Encoded.oid("1.2.840.10045.4.3.2"))
  private static let lifetime: TimeInterval = 30 * 86_400

  /// - Parameters:
  ///   - issuer: nil for a self-signed certificate.
  ///   - key: a new P-256 key if nil.
  init(_ name: String, _ extensions: [Extension], by issuer: Self?, key: Key?, validity: ClosedRange<Date>?) throws {
    self.key = key ?? Key()
    subject = Encoded.sequence(Encoded.item(0x31, Encoded.sequence(Encoded.oid("2.5.4.3"), Encoded.text(0x0c, name))))
    let validity = validity ?? Date.now...Date(timeIntervalSinceNow: Self.lifetime)
    let issuer = issuer ?? self
    let version3 = Encoded.item(0xa0, Encoded.number(2))
    der = try issuer.sign(
      Encoded.sequence(
        version3, serial, Self.ecdsaWithSHA256, issuer.subject,
        Encoded.sequence(Encoded.time(validity.lowerBound), Encoded.time(validity.upperBound)), subject,
        Array(self.key.publicDER), Encoded.item(0xa3, Encoded.sequence(extensions.flatMap(\.der)))))
  }

  init(authority name: String, by issuer: Self? = nil) throws {
    try self.init(name, [.authority, .certificateAndCRLSigning], by: issuer, key: nil, validity: nil)
  }

  /// This authority's CRL with one certificate, as DER.
  func revocationList(of revoked: Self) throws -> [UInt8] {
    let version2 = Encoded.number(1)
    let entry = Encoded.sequence(revoked.serial, Encoded.time(.now))
    return try sign(
      Encoded.sequence(
        version2, Self.ecdsaWithSHA256, subject, Encoded.time(.now), Encoded.time(.now + Self.lifetime),
        Encoded.sequence(entry)))
  }

  private func sign(_ body: [UInt8]) throws -> [UInt8] {
    let signature = try P256.Signing.PrivateKey(pemRepresentation: key.privatePEM).signature(for: body)
    return Encoded.sequence(body, Self.ecdsaWithSHA256, Encoded.item(3, [0] + signature.derRepresentation))
  }

  struct Key {
    let privatePEM: String
    let publicDER: Data

    init() {
      let key = P256.Signing.PrivateKey()
      privatePEM = key.pemRepresentation
      publicDER = key.publicKey.derRepresentation
    }

    init(_ kind: TestCertificates.KeyKind) throws {
      switch kind {
      case .p384:
        let key = P384.Signing.PrivateKey()
        privatePEM = key.pemRepresentation
        publicDER = key.publicKey.derRepresentation
      case .p521:
        let key = P521.Signing.PrivateKey()
        privatePEM = key.pemRepresentation
        publicDER = key.publicKey.derRepresentation
      case .rsa:
        let key = try _RSA.Signing.PrivateKey(keySize: .bits2048)
        privatePEM = key.pkcs8PEMRepresentation
        publicDER = key.publicKey.derRepresentation
      case .ed25519:
        // The formats of RFC 8410.
        let key = Curve25519.Signing.PrivateKey()
        let algorithm = Encoded.sequence(Encoded.oid("1.3.101.112"))
        let secret = Encoded.item(4, Encoded.item(4, Array(key.rawRepresentation)))
        privatePEM = Encoded.pem("PRIVATE KEY", Encoded.sequence(Encoded.number(0), algorithm, secret))
        publicDER = Data(Encoded.sequence(algorithm, Encoded.item(3, [0] + key.publicKey.rawRepresentation)))
      }
    }
  }

  struct Extension {
    let der: [UInt8]

    private init(_ oid: String, isCritical: Bool = false, _ value: [UInt8]) {
      der = Encoded.sequence(Encoded.oid(oid), isCritical ? Encoded.flag(true) : [], Encoded.item(4, value))
    }

    static let authority = Self("2.5.29.19", isCritical: true, Encoded.sequence(Encoded.flag(true)))
    static let certificateAndCRLSigning = keyUsage(0b0000_0110)
    static let keyEncipherment = keyUsage(0b0010_0000)
    static let serverAndClient = extendedKeyUsage("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2")
    static let client = extendedKeyUsage("1.3.6.1.5.5.7.3.2")
    static let codeSigning = extendedKeyUsage("1.3.6.1.5.5.7.3.3", isCritical: true)
    static let anyUsage = extendedKeyUsage("2.5.29.37.0")

    static func names(_ hosts: String..., address: [UInt8]? = nil) -> Self {
      var names = hosts.flatMap { Encoded.text(0x82, $0) }
      if let address { names += Encoded.item(0x87, address) }
      return Self("2.5.29.17", Encoded.sequence(names))
    }

    private static func keyUsage(_ bits: UInt8) -> Self {
      Self("2.5.29.15", isCritical: true, Encoded.item(3, [UInt8(bits.trailingZeroBitCount), bits]))
    }

    private static func extendedKeyUsage(_ purposes: String..., isCritical: Bool = false) -> Self {
      Self("2.5.29.37", isCritical: isCritical, Encoded.sequence(purposes.flatMap(Encoded.oid)))
    }
  }
}
