/// BCrypt, the password hash of Provos and Mazières (USENIX 1999), as etcd stores it:
///
///     $2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy
///      version and cost, 22 characters of salt, 31 of hash
///
/// Hashing is slow on purpose: 2^cost rounds, about 50 ms at the default cost. Don't run it on an event loop or while
/// holding a lock.
public enum BCrypt {
  public static let costs = 4...31
  static let saltByteCount = 16
  /// The key schedule ignores the bytes of a password beyond this length.
  static let maximumPasswordByteCount = 72

  /// Why a password can't be hashed.
  public enum Refusal: Error, Sendable {
    /// The end of the password would be ignored. Go's implementation refuses it since 2022.
    case passwordTooLong
  }

  /// - Parameter cost: a value in ``costs``.
  public static func hash(_ password: String, cost: Int) throws(Refusal) -> [UInt8] {
    if password.utf8.count > maximumPasswordByteCount { throw .passwordTooLong }
    let salt = (0..<saltByteCount).map { _ in UInt8.random(in: .min ... .max) }
    return hash(Array(password.utf8), Parameters(version: "2a", cost: cost, salt: salt))
  }

  /// Whether a hash belongs to this password; false if it isn't a valid hash.
  public static func verify(_ password: String, matches hash: some Collection<UInt8>) -> Bool {
    guard let parameters = Parameters(hash) else { return false }
    let actual = self.hash(Array(password.utf8), parameters)
    // Compare in constant time, which reveals nothing about the position of a difference.
    return actual.count == hash.count && zip(actual, hash).lazy.map(^).reduce(0, |) == 0
  }

  /// The part of a hash string before the hash itself.
  struct Parameters {
    var version: String
    var cost: Int
    var salt: [UInt8]

    init(version: String, cost: Int, salt: [UInt8]) {
      self.version = version
      self.cost = cost
      self.salt = salt
    }

    /// Parses a whole hash string. Its last field has 53 characters: 22 of salt and 31 of hash.
    init?(_ hash: some Collection<UInt8>) {
      let fields = String(decoding: hash, as: UTF8.self).split(separator: "$", omittingEmptySubsequences: false)
      guard fields.count == 4, fields[0].isEmpty, ["2", "2a", "2b", "2y"].contains(fields[1]), fields[2].count == 2,
        let cost = Int(fields[2]), costs.contains(cost), fields[3].utf8.count == 53,
        let salt = Radix64.decode(fields[3].utf8.prefix(22))
      else { return nil }
      self.init(version: String(fields[1]), cost: cost, salt: salt)
    }
  }

  private static func hash(_ password: [UInt8], _ parameters: Parameters) -> [UInt8] {
    // Include a terminating zero, to match the original C implementation.
    let key = Blowfish.keyWords(password + [0])
    let saltKey = Blowfish.keyWords(parameters.salt)
    var cipher = Blowfish()
    cipher.expand(key: key, salt: parameters.salt.bigEndianWords)
    for _ in 0..<1 << parameters.cost {
      cipher.expand(key: key)
      cipher.expand(key: saltKey)
    }
    // The hash is bcrypt's fixed text, encrypted 64 times with the resulting cipher.
    var words: [UInt32] = Array("OrpheanBeholderScryDoubt".utf8).bigEndianWords
    for index in stride(from: 0, to: words.count, by: 2) {
      for _ in 0..<64 { (words[index], words[index + 1]) = cipher.encrypted(words[index], words[index + 1]) }
    }
    let bytes = words.flatMap { word in [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: word >> $0) } }
    let cost = parameters.cost < 10 ? "0\(parameters.cost)" : "\(parameters.cost)"
    // Omit the last byte, to match the original implementation.
    let text = Radix64.encode(parameters.salt) + Radix64.encode(bytes.dropLast())
    return Array("$\(parameters.version)$\(cost)$".utf8) + text
  }
}

/// Base64 with bcrypt's own alphabet and no padding.
enum Radix64 {
  private static let alphabet = Array("./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789".utf8)

  static func encode(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    var text: [UInt8] = []
    var pending: UInt32 = 0
    var bitCount: UInt32 = 0
    for byte in bytes {
      pending = pending << 8 | UInt32(byte)
      bitCount += 8
      while bitCount >= 6 {
        bitCount -= 6
        text.append(alphabet[Int(pending >> bitCount & 63)])
      }
    }
    if bitCount > 0 { text.append(alphabet[Int(pending << (6 - bitCount) & 63)]) }
    return text
  }

  /// Decodes a text; nil if it has characters outside the alphabet. Bits that don't fill a byte are dropped.
  static func decode(_ text: some Sequence<UInt8>) -> [UInt8]? {
    var bytes: [UInt8] = []
    var pending: UInt32 = 0
    var bitCount: UInt32 = 0
    for character in text {
      guard let value = alphabet.firstIndex(of: character) else { return nil }
      pending = pending << 6 | UInt32(value)
      bitCount += 6
      if bitCount >= 8 {
        bitCount -= 8
        bytes.append(UInt8(truncatingIfNeeded: pending >> bitCount))
      }
    }
    return bytes
  }
}

extension [UInt8] {
  /// The bytes in groups of four; the count must be a multiple of 4.
  fileprivate var bigEndianWords: [UInt32] {
    stride(from: 0, to: count, by: 4).map { start in self[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) } }
  }
}
