import Foundation
import Synchronization
import TestSupport

/// A private key, made by `openssl` once for each process.
struct TestKey: Hashable {
  enum Kind: String {
    case p224 = "P-224"
    case p256 = "P-256"
    case p384 = "P-384"
    case p521 = "P-521"
    case secp256k1, ed25519
    case rsa768 = "768"
    case rsa1024 = "1024"
    case rsa2048 = "2048"
  }

  var kind = Kind.p256
  /// Tells keys of one kind apart.
  var number: Int

  var isRSA: Bool { Int(kind.rawValue) != nil }

  private static let folder = TemporaryFolder.lasting("etch-keys")
  private static let publicKeys = Mutex<[TestKey: [UInt8]]>([:])

  /// Exists once ``publicKey()`` was called.
  var file: String { Self.folder.file("\(kind)-\(number).key") }

  func publicKey() throws -> [UInt8] {
    try Self.publicKeys.withLock { keys in
      if let known = keys[self] { return known }
      let options =
        kind == .ed25519
        ? ["ED25519"]
        : isRSA
          ? ["RSA", "-pkeyopt", "rsa_keygen_bits:\(kind.rawValue)"]
          : ["EC", "-pkeyopt", "ec_paramgen_curve:\(kind.rawValue)"]
      _ = try Self.openssl(["genpkey", "-out", file, "-algorithm"] + options)
      keys[self] = try Self.openssl(["pkey", "-in", file, "-pubout", "-outform", "DER"])
      return keys[self]!
    }
  }

  func sign(_ bytes: [UInt8], _ options: [String]) throws -> [UInt8] {
    _ = try publicKey()
    // Ed25519 can't sign from a pipe.
    let input = Self.folder.file(UUID().uuidString)
    try Data(bytes).write(to: URL(filePath: input))
    defer { try? FileManager.default.removeItem(atPath: input) }
    return try Self.openssl(["pkeyutl", "-sign", "-rawin", "-in", input, "-inkey", file] + options)
  }

  private static func openssl(_ arguments: [String]) throws -> [UInt8] {
    let output = try Program.runBlocking("openssl", arguments)
    guard output.status == 0 else { throw Program.Failure("openssl \(arguments): \(output.errorText)") }
    return output.stdout
  }
}

/// A certificate before it is signed, and the files that it goes into.
struct CertificateDraft {
  enum Hash: String {
    case md5, sha1, sha224, sha256, sha384, sha512
  }

  var version: UInt8 = 3
  var serial: [UInt8]
  /// An encoded string.
  var commonName: [UInt8]
  /// Tells apart the names of different chains, which share one file of authorities.
  let unit: String
  var notBefore = Date() - 86_400
  var notAfter = Date() + 86_400
  var key: TestKey
  /// By OID. `critical` is left out if it is nil.
  var extensions: [(oid: String, critical: Bool?, value: [UInt8])] = []
  var hasUniqueID = false

  var issuer: [UInt8] = []
  var signer: TestKey
  var hash = Hash.sha256
  /// The length of the salt, for a signature with RSA-PSS.
  var pssSalt: UInt8?
  var isForged = false

  var isShown = true
  var isTrusted = false
  var isRevoked = false

  init(_ name: String, number: Int, ofChain chain: Int) {
    serial = [1, UInt8(chain >> 8), UInt8(chain & 255), UInt8(number)]
    commonName = Encoded.text(0x0c, name)
    unit = "chain \(chain)"
    key = TestKey(number: number)
    signer = key
  }

  var subject: [UInt8] {
    Encoded.sequence(
      Encoded.item(0x31, Encoded.sequence(Encoded.oid("2.5.4.11"), Encoded.text(0x0c, unit))),
      Encoded.item(0x31, Encoded.sequence(Encoded.oid("2.5.4.3"), commonName)))
  }

  /// Replaces an extension; nil removes it.
  mutating func set(_ oid: String, critical: Bool? = nil, _ value: [UInt8]?) {
    extensions.removeAll { $0.oid == oid }
    if let value { extensions.append((oid, critical, value)) }
  }

  func signed() throws -> [UInt8] {
    let items = extensions.map {
      Encoded.sequence(Encoded.oid($0.oid), $0.critical.map(Encoded.flag) ?? [], Encoded.item(4, $0.value))
    }
    let (algorithm, options) = algorithm
    let body = Encoded.sequence(
      version == 1 ? [] : Encoded.item(0xa0, Encoded.number(version - 1)), Encoded.item(2, serial), algorithm, issuer,
      Encoded.sequence(Encoded.time(notBefore), Encoded.time(notAfter)), subject, try key.publicKey(),
      hasUniqueID && version > 1 ? Encoded.item(0x82, [0, 7]) : [],
      version < 3 || items.isEmpty ? [] : Encoded.item(0xa3, Encoded.item(0x30, Array(items.joined()))))
    return Encoded.sequence(body, algorithm, Encoded.item(3, [0] + (try signer.sign(isForged ? [0] : body, options))))
  }

  /// The identifier of the signature's algorithm, and the options with which `openssl` makes it.
  private var algorithm: ([UInt8], [String]) {
    if signer.kind == .ed25519 { return (Encoded.sequence(Encoded.oid("1.3.101.112")), []) }
    guard signer.isRSA else {
      // ECDSA with MD5 has no identifier.
      let hash = hash == .md5 ? .sha1 : hash
      let last = [Hash.sha1: "1", .sha224: "3.1", .sha256: "3.2", .sha384: "3.3", .sha512: "3.4"][hash]!
      return (Encoded.sequence(Encoded.oid("1.2.840.10045.4.\(last)")), ["-digest", hash.rawValue])
    }
    guard let pssSalt else {
      let last = [Hash.md5: 4, .sha1: 5, .sha224: 14, .sha256: 11, .sha384: 12, .sha512: 13][hash]!
      return (Encoded.sequence(Encoded.oid("1.2.840.113549.1.1.\(last)"), Encoded.null), ["-digest", hash.rawValue])
    }
    let sha256 = Encoded.sequence(Encoded.oid("2.16.840.1.101.3.4.2.1"), Encoded.null)
    let parameters = Encoded.sequence(
      Encoded.item(0xa0, sha256), Encoded.item(0xa1, Encoded.sequence(Encoded.oid("1.2.840.113549.1.1.8"), sha256)),
      Encoded.item(0xa2, Encoded.number(pssSalt)))
    return (
      Encoded.sequence(Encoded.oid("1.2.840.113549.1.1.10"), parameters),
      ["-digest", "sha256", "-pkeyopt", "rsa_padding_mode:pss", "-pkeyopt", "rsa_pss_saltlen:\(pssSalt)"]
    )
  }
}
