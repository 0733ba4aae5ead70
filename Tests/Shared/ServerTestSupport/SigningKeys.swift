import Crypto
import CryptoExtras

/// A key pair in PEM format for each asymmetric method of signing a web token.
enum SigningKeys {
  static let all: [(method: String, privateKey: String, publicKey: String)] = {
    let rsa = try! _RSA.Signing.PrivateKey(keySize: .bits2048)
    let rsaPair = (rsa.pemRepresentation, rsa.publicKey.pemRepresentation)
    let p256 = P256.Signing.PrivateKey()
    let p384 = P384.Signing.PrivateKey()
    let p521 = P521.Signing.PrivateKey()
    return ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"].map { ($0, rsaPair.0, rsaPair.1) } + [
      ("ES256", p256.pemRepresentation, p256.publicKey.pemRepresentation),
      ("ES384", p384.pemRepresentation, p384.publicKey.pemRepresentation),
      ("ES512", p521.pemRepresentation, p521.publicKey.pemRepresentation),
    ]
  }()
}
