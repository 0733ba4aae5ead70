/// What the name of a key, field or variable says about its value. Names match broadly, and are then exempt if they
/// only describe a credential, as `password_file` and `token_ttl` do.
enum SecretName {
  /// `db_pass`, or anything below `/secrets`.
  case credential
  /// `jwt`, `masterauth`: a credential, or else a service or a group of settings.
  case topic
  /// `/auth/admin`, `jwt_prod`
  case withinTopic
  /// `tenant_id`: a generated value is expected here.
  case identifier
  case ordinary

  /// These count anywhere in a word, as in `requirepass`.
  private static let credentialFragments = ["credential", "pass", "pwd", "secret", "token"].map { Array($0.utf8) }
  private static let unrelatedWords: Set = [
    "bypass", "compass", "oauth", "passed", "passenger", "passengers", "passes", "passing", "passive", "passthrough",
    "secretary", "tokenizer",
  ]
  /// These are too short to count within a word.
  private static let credentialWords: Set = [
    "cred", "creds", "dsn", "hmac", "otp", "pem", "pin", "psk", "salt", "totp",
  ]
  private static let topicEndings = ["auth", "authorization", "bearer", "cookie", "jwt", "private", "webhook"]
  /// In etcd, the word `key` alone says nothing.
  private static let kindsOfKey = [
    "access", "account", "api", "auth", "client", "encryption", "license", "master", "priv", "private", "session",
    "signing", "ssh", "ssl", "tls",
  ]
  /// As a last word, these name a property of a credential.
  private static let properties: Set = [
    "algorithm", "count", "days", "dir", "enabled", "expiration", "expiry", "field", "file", "host",
    "interval", "issuer", "length", "lifetime", "limit", "message", "method", "mode", "name", "path", "policy", "port",
    "regex", "replicas", "seconds", "size", "timeout", "ttl", "type",
  ]
  private static let addresses: Set = ["endpoint", "uri", "url"]
  /// As a last word, these name something public, unless the name has a credential, as `secret_id` does.
  private static let identifiers: Set = [
    "checksum", "commit", "digest", "domain", "email", "env", "id", "image", "ip", "leader", "level", "owner",
    "provider", "realm", "region", "release", "revision", "sha", "state", "status", "tag", "uid", "user", "username",
    "uuid", "version",
  ]

  init(_ name: some Collection<UInt8>) {
    let segments = Array(name).split(separator: UInt8(ascii: "/"))
    let wordsBySegment = segments.map(Self.words)
    let words = Array(wordsBySegment.joined())
    let last = words.last ?? ""
    let hasCredential = segments.indices.contains { index in
      let parent = index > 0 ? wordsBySegment[index - 1].last : nil
      if index == segments.count - 1, Self.describesCredential(wordsBySegment[index], after: parent ?? "") {
        return false
      }
      return Self.namesCredential(segments[index], words: wordsBySegment[index], after: parent ?? "")
    }
    if hasCredential {
      self = .credential
    } else if Self.identifiers.contains(last) {
      self = words.contains("session") ? .ordinary : .identifier
    } else if Self.isTopic(last) {
      self = .topic
    } else {
      let isProperty = Self.properties.contains(last) || Self.addresses.contains(last)
      self = words.contains(where: Self.isTopic) && !isProperty ? .withinTopic : .ordinary
    }
  }

  /// True if the name ends in a topic or has a credential.
  var suggestsSecret: Bool { self == .credential || self == .topic }

  private static func isTopic(_ word: String) -> Bool {
    topicEndings.contains(where: word.hasSuffix) && !unrelatedWords.contains(word)
  }

  private static func describesCredential(_ words: [String], after parent: String) -> Bool {
    guard let first = words.first, let last = words.last else { return false }
    if addresses.contains(last) { return !isSecretAddress(words, after: parent) }
    return properties.contains(last) || (["max", "min", "num"].contains(first) && last == "tokens")
  }

  /// Whoever knows the address of a webhook can use it.
  private static func isSecretAddress(_ words: [String], after parent: String) -> Bool {
    addresses.contains(words.last ?? "") && (words + [parent]).contains { $0.hasSuffix("webhook") || $0 == "secret" }
  }

  private static func namesCredential(_ segment: ArraySlice<UInt8>, words: [String], after parent: String) -> Bool {
    if words == ["private"] || words == ["webhooks"] || isSecretAddress(words, after: parent) { return true }
    return zip([parent] + words, words).contains { previous, word in
      if unrelatedWords.contains(word) { return false }
      let bytes = Array(word.utf8)
      if credentialWords.contains(word) || word.hasSuffix("pw") || credentialFragments.contains(where: bytes.contains) {
        return true
      }
      guard let ending = ["key", "keys"].first(where: word.hasSuffix), previous != "public" else { return false }
      return kindsOfKey.contains(where: (previous + word).dropLast(ending.count).hasSuffix)
        || (word == "key" && [".key", "_key", "_KEY"].contains { segment.contains($0.utf8) })
    }
  }

  /// Splits at punctuation and digits, and before a capital letter that follows a small one.
  private static func words(in name: ArraySlice<UInt8>) -> [String] {
    let small = UInt8(ascii: "a")...UInt8(ascii: "z")
    let capital = UInt8(ascii: "A")...UInt8(ascii: "Z")
    var words: [[UInt8]] = [[]]
    for (previous, byte) in zip([0] + name, name) {
      let isLetter = small.contains(byte) || capital.contains(byte)
      if !isLetter || (capital.contains(byte) && small.contains(previous)) { words.append([]) }
      if isLetter { words[words.count - 1].append(byte) }
    }
    return words.filter { !$0.isEmpty }.map { String(decoding: $0, as: UTF8.self).lowercased() }
  }
}
