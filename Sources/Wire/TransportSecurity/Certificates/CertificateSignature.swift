import CBoringSSL
import Crypto
import CryptoExtras
import SwiftASN1
import X509

/// An issuer's signature on a certificate.
struct CertificateSignature: Sendable {
  /// The algorithms that Go accepts in a chain.
  private enum Algorithm {
    case common(Certificate.SignatureAlgorithm)
    /// RSA-PSS, which has its own case because swift-certificates lacks it.
    case pss(any HashFunction.Type)
  }

  private static let algorithmsByOID: [ASN1ObjectIdentifier: Certificate.SignatureAlgorithm] = [
    [1, 2, 840, 113549, 1, 1, 11]: .sha256WithRSAEncryption, [1, 2, 840, 113549, 1, 1, 12]: .sha384WithRSAEncryption,
    [1, 2, 840, 113549, 1, 1, 13]: .sha512WithRSAEncryption, [1, 2, 840, 10045, 4, 3, 2]: .ecdsaWithSHA256,
    [1, 2, 840, 10045, 4, 3, 3]: .ecdsaWithSHA384, [1, 2, 840, 10045, 4, 3, 4]: .ecdsaWithSHA512,
    [1, 3, 101, 112]: .ed25519,
  ]
  /// The hash function of each ECDSA algorithm. P-224 signatures are verified by BoringSSL, which takes a digest.
  private static let ecdsaHashes: [Certificate.SignatureAlgorithm: @Sendable (ArraySlice<UInt8>) -> [UInt8]] = [
    .ecdsaWithSHA256: { Array(SHA256.hash(data: $0)) }, .ecdsaWithSHA384: { Array(SHA384.hash(data: $0)) },
    .ecdsaWithSHA512: { Array(SHA512.hash(data: $0)) },
  ]
  private static let weakHashes: [ASN1ObjectIdentifier: String] = [
    [1, 2, 840, 113549, 1, 1, 4]: "MD5", [1, 2, 840, 113549, 1, 1, 5]: "SHA-1", [1, 2, 840, 10045, 4, 1]: "SHA-1",
    [1, 2, 840, 113549, 1, 1, 14]: "SHA-224", [1, 2, 840, 10045, 4, 3, 1]: "SHA-224",
  ]
  private static let rsaPSS: ASN1ObjectIdentifier = [1, 2, 840, 113549, 1, 1, 10]
  private static let mgf1: ASN1ObjectIdentifier = [1, 2, 840, 113549, 1, 1, 8]

  /// `{ OID, parameters? }`
  private let identifier: ASN1Node
  /// A BIT STRING.
  let value: ASN1Node

  init(algorithm: ASN1Node, value: ASN1Node) {
    identifier = algorithm
    self.value = value
  }

  /// Why Go rejects this signature's algorithm; nil if it accepts the algorithm.
  var problem: String? {
    guard algorithm == nil else { return nil }
    if let oid = identifier.oid, let hash = Self.weakHashes[oid] { return "is signed with \(hash), which is too weak" }
    return "is signed with an algorithm that etcd doesn't accept"
  }

  func isValid(for signed: ArraySlice<UInt8>, by signer: CertificateKey) -> Bool {
    guard let bits = try? ASN1BitString(derEncoded: value), bits.paddingBits == 0 else { return false }
    guard let key = signer.decoded else {  // Fall back to BoringSSL for a key that swift-crypto lacks, such as P-224.
      guard case .common(let algorithm) = algorithm, let hash = Self.ecdsaHashes[algorithm] else { return false }
      let digest = hash(signed)
      return isValidECDSASignature(
        Array(bits.bytes), bits.bytes.count, digest, digest.count, Array(signer.encoded), signer.encoded.count)
    }
    switch algorithm {
    case nil: return false
    case .common(let algorithm): return key.isValidSignature(bits.bytes, for: signed, signatureAlgorithm: algorithm)
    case .pss(let hash):
      guard let rsaKey = _RSA.Signing.PublicKey(key) else { return false }
      func isValid(_ hash: (some HashFunction).Type) -> Bool {
        rsaKey.isValidSignature(.init(rawRepresentation: bits.bytes), for: hash.hash(data: signed), padding: .PSS)
      }
      return isValid(hash)  // The generic function opens the existential type.
    }
  }

  private var algorithm: Algorithm? {
    guard let oid = identifier.oid else { return nil }
    let parameters = identifier.children.dropFirst().first
    if oid == Self.rsaPSS { return parameters.flatMap(Self.pssHash).map(Algorithm.pss) }
    guard let algorithm = Self.algorithmsByOID[oid] else { return nil }
    if algorithm == .ed25519, parameters != nil { return nil }  // RFC 8410 forbids parameters.
    return .common(algorithm)
  }

  /// The hash in RSA-PSS parameters. As in Go, nil unless the mask uses that hash and the salt is as long as a digest.
  ///
  ///     { [0] { hash }, [1] { MGF1, { hash } }, [2] length of the salt, [3] trailer field? }
  private static func pssHash(_ parameters: ASN1Node) -> (any HashFunction.Type)? {
    guard let hash = parameters[tag: 0]?.children.first?.oid, let mask = parameters[tag: 1]?.children.first,
      mask.oid == mgf1, mask.children.last?.oid == hash,
      let salt = try? parameters[tag: 2]?.children.first.map({ try Int(derEncoded: $0) })
    else { return nil }
    if let trailerField = parameters[tag: 3]?.children.first, trailerField.bytes != [1] { return nil }
    switch (hash, salt) {
    case ([2, 16, 840, 1, 101, 3, 4, 2, 1], 32): return SHA256.self
    case ([2, 16, 840, 1, 101, 3, 4, 2, 2], 48): return SHA384.self
    case ([2, 16, 840, 1, 101, 3, 4, 2, 3], 64): return SHA512.self
    default: return nil
    }
  }
}
