import Essentials
import Crypto
import CryptoExtras
import EtcdAPI
import SwiftASN1

/// A method for signing tokens (RFC 7518), with its key. With only a public key, it can verify tokens but not issue
/// them.
struct WebTokenSignature: Sendable {
  enum Method: String, CaseIterable, Sendable {
    case rs256 = "RS256"
    case rs384 = "RS384"
    case rs512 = "RS512"
    case ps256 = "PS256"
    case ps384 = "PS384"
    case ps512 = "PS512"
    case es256 = "ES256"
    case es384 = "ES384"
    case es512 = "ES512"
    case hs256 = "HS256"
    case hs384 = "HS384"
    case hs512 = "HS512"
  }

  private enum Key: Sendable {
    case hmac(SymmetricKey)
    case rsa(_RSA.Signing.PrivateKey?, _RSA.Signing.PublicKey)
    case p256(P256.Signing.PrivateKey?, P256.Signing.PublicKey)
    case p384(P384.Signing.PrivateKey?, P384.Signing.PublicKey)
    case p521(P521.Signing.PrivateKey?, P521.Signing.PublicKey)
  }

  let method: Method
  private let key: Key

  /// - Parameters:
  ///   - privateKey: in PEM, or any bytes for HS256, HS384 and HS512.
  ///   - publicKey: in PEM, or a certificate. If both keys are given, they must match.
  init(_ method: Method, privateKey: Data?, publicKey: Data?) throws(EtcdError) {
    self.method = method
    func refuse(_ cause: String, _ remedy: String) -> EtcdError {
      EtcdError(.invalidArgument, "auth: cannot use the key for \(method.rawValue)", cause: cause, remedy: remedy)
    }
    let privateText = privateKey.map { String(decoding: $0, as: UTF8.self) }
    let publicText = publicKey.map { Self.publicKey(in: String(decoding: $0, as: UTF8.self)) }

    /// Parses the PEM keys. With a private key, derives the public key and checks `pub-key` against it.
    func parseKeyPair<Private, Public>(
      _ makePrivate: (String) throws -> Private, _ makePublic: (String) throws -> Public,
      derivePublic: (Private) -> Public, encode: (Public) -> Data
    ) throws(EtcdError) -> (privateKey: Private?, publicKey: Public) {
      do {
        let parsedPrivate = try privateText.map(makePrivate)
        let parsedPublic = try publicText.map(makePublic)
        guard let parsedPrivate else {
          guard let parsedPublic else {
            throw refuse(
              "neither priv-key nor pub-key is specified",
              "specify priv-key=FILE, or pub-key=FILE if this member only verifies tokens")
          }
          return (nil, parsedPublic)
        }
        if let parsedPublic, encode(parsedPublic) != encode(derivePublic(parsedPrivate)) {
          throw refuse(
            "public and private keys don't match",
            "omit pub-key, or specify the public key that matches the private key")
        }
        return (parsedPrivate, derivePublic(parsedPrivate))
      } catch let error as EtcdError {
        throw error
      } catch {
        throw refuse("a key file cannot be read as PEM: \(error)", "generate a key with `openssl genpkey`")
      }
    }

    switch method {
    case .hs256, .hs384, .hs512:
      guard let privateKey, !privateKey.isEmpty else {
        throw refuse("priv-key is missing or empty", "specify priv-key=FILE, where FILE contains the shared secret")
      }
      key = .hmac(SymmetricKey(data: privateKey))
    case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512:
      let pair = try parseKeyPair(
        { try _RSA.Signing.PrivateKey(pemRepresentation: $0) }, { try _RSA.Signing.PublicKey(pemRepresentation: $0) },
        derivePublic: { $0.publicKey }, encode: { $0.derRepresentation })
      key = .rsa(pair.privateKey, pair.publicKey)
    case .es256:
      let pair = try parseKeyPair(
        { try P256.Signing.PrivateKey(pemRepresentation: $0) }, { try P256.Signing.PublicKey(pemRepresentation: $0) },
        derivePublic: { $0.publicKey }, encode: { $0.derRepresentation })
      key = .p256(pair.privateKey, pair.publicKey)
    case .es384:
      let pair = try parseKeyPair(
        { try P384.Signing.PrivateKey(pemRepresentation: $0) }, { try P384.Signing.PublicKey(pemRepresentation: $0) },
        derivePublic: { $0.publicKey }, encode: { $0.derRepresentation })
      key = .p384(pair.privateKey, pair.publicKey)
    case .es512:
      let pair = try parseKeyPair(
        { try P521.Signing.PrivateKey(pemRepresentation: $0) }, { try P521.Signing.PublicKey(pemRepresentation: $0) },
        derivePublic: { $0.publicKey }, encode: { $0.derRepresentation })
      key = .p521(pair.privateKey, pair.publicKey)
    }
  }

  func sign(_ bytes: Data) throws(EtcdError) -> Data {
    do {
      switch key {
      case .hmac(let key):
        switch digest {
        case .sha256: return Data(HMAC<SHA256>.authenticationCode(for: bytes, using: key))
        case .sha384: return Data(HMAC<SHA384>.authenticationCode(for: bytes, using: key))
        case .sha512: return Data(HMAC<SHA512>.authenticationCode(for: bytes, using: key))
        }
      case .rsa(let key?, _):
        switch digest {
        case .sha256: return try key.signature(for: SHA256.hash(data: bytes), padding: padding).rawRepresentation
        case .sha384: return try key.signature(for: SHA384.hash(data: bytes), padding: padding).rawRepresentation
        case .sha512: return try key.signature(for: SHA512.hash(data: bytes), padding: padding).rawRepresentation
        }
      case .p256(let key?, _): return try key.signature(for: bytes).rawRepresentation
      case .p384(let key?, _): return try key.signature(for: bytes).rawRepresentation
      case .p521(let key?, _): return try key.signature(for: bytes).rawRepresentation
      case .rsa(nil, _), .p256(nil, _), .p384(nil, _), .p521(nil, _):
        throw EtcdError(.unknown, "auth: token signing attempted with verify-only key")
      }
    } catch let error as EtcdError {
      throw error
    } catch {
      throw EtcdError(.internal, "cannot sign a token", cause: "\(error)")
    }
  }

  func verify(_ signature: Data, of bytes: Data) -> Bool {
    switch key {
    case .hmac(let key):
      switch digest {
      case .sha256: return HMAC<SHA256>.isValidAuthenticationCode(signature, authenticating: bytes, using: key)
      case .sha384: return HMAC<SHA384>.isValidAuthenticationCode(signature, authenticating: bytes, using: key)
      case .sha512: return HMAC<SHA512>.isValidAuthenticationCode(signature, authenticating: bytes, using: key)
      }
    case .rsa(_, let key):
      let signature = _RSA.Signing.RSASignature(rawRepresentation: signature)
      switch digest {
      case .sha256: return key.isValidSignature(signature, for: SHA256.hash(data: bytes), padding: padding)
      case .sha384: return key.isValidSignature(signature, for: SHA384.hash(data: bytes), padding: padding)
      case .sha512: return key.isValidSignature(signature, for: SHA512.hash(data: bytes), padding: padding)
      }
    case .p256(_, let key):
      guard let signature = try? P256.Signing.ECDSASignature(rawRepresentation: signature) else { return false }
      return key.isValidSignature(signature, for: bytes)
    case .p384(_, let key):
      guard let signature = try? P384.Signing.ECDSASignature(rawRepresentation: signature) else { return false }
      return key.isValidSignature(signature, for: bytes)
    case .p521(_, let key):
      guard let signature = try? P521.Signing.ECDSASignature(rawRepresentation: signature) else { return false }
      return key.isValidSignature(signature, for: bytes)
    }
  }

  // MARK: Helpers

  /// Returns the public key of an X.509 certificate (RFC 5280), which etcd accepts instead of a key. Returns other text
  /// unchanged.
  private static func publicKey(in text: String) -> String {
    guard let document = try? PEMDocument.parseMultiple(pemString: text).first, document.discriminator == "CERTIFICATE",
      case .constructed(let certificate)? = try? DER.parse(document.derBytes).content,
      case .constructed(let fields)? = Array(certificate).first?.content
    else { return text }
    // The key follows five fields: serial number, algorithm, issuer, validity and subject. The filter drops optional
    // fields, whose tags aren't universal.
    guard let key = fields.filter({ $0.identifier.tagClass == .universal }).dropFirst(5).first else { return text }
    return PEMDocument(type: "PUBLIC KEY", derBytes: Array(key.encodedBytes)).pemString
  }

  private enum Digest {
    case sha256, sha384, sha512
  }

  private var digest: Digest {
    switch method {
    case .rs256, .ps256, .es256, .hs256: .sha256
    case .rs384, .ps384, .es384, .hs384: .sha384
    case .rs512, .ps512, .es512, .hs512: .sha512
    }
  }

  private var padding: _RSA.Signing.Padding {
    switch method {
    case .ps256, .ps384, .ps512: .PSS
    default: .insecurePKCS1v1_5
    }
  }
}
