import CryptoExtras
import SwiftASN1
import X509

/// The public key in a certificate. It is decoded only when it has to verify a signature.
///
///     Key = { { algorithm, parameters? }, BIT STRING }
struct CertificateKey: Sendable {
  private static let ellipticCurve: ASN1ObjectIdentifier = [1, 2, 840, 10045, 2, 1]
  /// P-224, P-256, P-384 and P-521.
  private static let curves: [ASN1ObjectIdentifier] = [
    [1, 3, 132, 0, 33], [1, 2, 840, 10045, 3, 1, 7], [1, 3, 132, 0, 34], [1, 3, 132, 0, 35],
  ]
  /// Go's limits: shorter keys can be broken, and longer ones take too long to use.
  private static let rsaSizes = 1024...8192

  private let node: ASN1Node

  init(_ node: ASN1Node) { self.node = node }

  var encoded: ArraySlice<UInt8> { node.encodedBytes }

  /// The decoded key; nil for a kind that swift-crypto doesn't support, such as P-224.
  var decoded: Certificate.PublicKey? {
    // Decode RSA keys with swift-crypto, because swift-certificates rejects those below 2,048 bits.
    guard rsaBits != nil else { return try? Certificate.PublicKey(derEncoded: node) }
    return (try? _RSA.Signing.PublicKey(unsafeDERRepresentation: encoded)).map(Certificate.PublicKey.init)
  }

  /// Why Go refuses to parse a certificate with this key; nil if it accepts the key.
  var defect: String? {
    if algorithm?.oid == Self.ellipticCurve {
      guard let curve = try? parameters.map(ASN1ObjectIdentifier.init(derEncoded:)), Self.curves.contains(curve) else {
        return "has a key on an unknown elliptic curve"
      }
      let uncompressedPointMarker: UInt8 = 4
      return bits.first == uncompressedPointMarker ? nil : "has a compressed elliptic curve key"
    }
    guard let rsaBits else { return nil }
    if parameters?.identifier != .null { return "has an invalid RSA key" }  // RSA's parameters must be an ASN.1 NULL.
    return rsaBits > Self.rsaSizes.upperBound ? "has an RSA key of more than \(Self.rsaSizes.upperBound) bits" : nil
  }

  /// Why Go rejects signatures by this key; nil if the key is strong enough.
  var weakness: String? {
    guard let rsaBits, rsaBits < Self.rsaSizes.lowerBound else { return nil }
    return "has an RSA key of only \(rsaBits) bits"
  }

  private var algorithm: ASN1Node? { node.children.first }
  private var parameters: ASN1Node? { algorithm?.children.dropFirst().first }
  /// The key material, without the first byte of the BIT STRING, which counts its unused bits.
  private var bits: ArraySlice<UInt8> { node.children.last?.bytes.dropFirst() ?? [] }

  /// The size of the modulus; nil for other kinds of key.
  private var rsaBits: Int? {
    guard algorithm?.oid == .AlgorithmIdentifier.rsaEncryption else { return nil }
    let modulus = (try? DER.parse(bits))?.children.first?.bytes.drop { $0 == 0 } ?? []
    return modulus.count * 8 - (modulus.first?.leadingZeroBitCount ?? 0)
  }
}
