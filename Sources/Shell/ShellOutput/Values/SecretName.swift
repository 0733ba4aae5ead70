import StoredValues
import Synchronization

/// What the name of a key, field or variable says about its value. Names match broadly, and are then exempt if they
/// only describe a credential, as `password_file` and `token_ttl` do.
///
/// The word lists are frozen, because any change either reveals a value or alters a result that programs read. Users
/// can override them with `--show-secrets` and with the name of a variable.
enum SecretName {
  /// `db_pass`, or anything below `/secrets`.
  case credential
  /// `jwt`, `masterauth`: may name a credential, but also a service or a group of settings.
  case topic
  /// `/auth/admin`, `jwt_prod`: a topic is part of the name, but not its last word.
  case withinTopic
  /// `password_file`, `token_url`: says where a credential is, though the value may be the credential itself.
  case location
  /// `tenant_id`: a random-looking value is normal here, and no sign of a secret.
  case identifier
  case ordinary

  /// Fragments that indicate a credential anywhere in a word, as in `requirepass`.
  private static let credentialFragments = ["credential", "pass", "pwd", "secret", "token"].map { Array($0.utf8) }
  private static let unrelatedWords: Set = [
    "bypass", "compass", "oauth", "passed", "passenger", "passengers", "passes", "passing", "passive", "passport",
    "passthrough", "passwordless", "secretary", "tokenizer",
  ]
  /// Terms that indicate a credential only as whole words, because they are short.
  private static let credentialWords: Set = [
    "cred", "creds", "dsn", "hmac", "otp", "pem", "pin", "psk", "salt", "totp",
  ]
  private static let topicEndings = ["auth", "authorization", "bearer", "cookie", "jwt", "private", "webhook"]
  /// Words that make a following `key` a credential, as in `api_key`. In etcd, `key` alone is too common.
  private static let kindsOfKey = [
    "access", "account", "api", "auth", "client", "encryption", "license", "master", "priv", "private", "session",
    "signing", "ssh", "ssl", "tls",
  ]
  private static let keySuffixes = [".key", "_key", "_KEY"].map { Array($0.utf8) }
  /// Final words that name a property of a credential, as in `token_ttl`.
  private static let properties: Set = [
    "algorithm", "count", "days", "enabled", "expiration", "expiry", "field", "host",
    "interval", "issuer", "length", "lifetime", "limit", "message", "method", "mode", "name", "policy", "port",
    "rate", "ratio", "regex", "replicas", "seconds", "size", "threshold", "timeout", "ttl", "type",
  ]
  private static let addresses: Set = ["endpoint", "uri", "url"]
  private static let locations = addresses.union(["dir", "file", "path"])
  /// Final words that name something public, unless the name also indicates a credential, as `secret_id` does.
  private static let identifiers: Set = [
    "checksum", "commit", "digest", "domain", "email", "env", "id", "image", "ip", "leader", "level", "owner",
    "provider", "realm", "region", "release", "revision", "sha", "state", "status", "tag", "uid", "user", "username",
    "uuid", "version",
  ]

  /// Every name that suggests a secret contains one of these.
  private static let cues =
    credentialFragments + (topicEndings + credentialWords + ["key", "pw"]).map { Array($0.utf8) }

  /// Whether two letters begin a cue, indexed by ``pairIndex(_:_:)``.
  private static let beginsCue = cues.reduce(into: [Bool](repeating: false, count: 1024)) { table, cue in
    table[pairIndex(cue[0], cue[1])] = true
  }

  /// The low five bits of a letter are the same in both cases.
  private static func pairIndex(_ first: UInt8, _ second: UInt8) -> Int { Int(first & 31) << 5 | Int(second & 31) }

  /// A fast filter with false positives but no false negatives, for scanning the many words of a value.
  static func maySuggestSecret(_ name: ArraySlice<UInt8>) -> Bool {
    let lowerCaseBit: UInt8 = 0x20
    let beginsCue = beginsCue
    return name.withUnsafeBufferPointer { text in
      text.indices.dropLast().contains { index in
        beginsCue[pairIndex(text[index], text[index + 1])]
          && cues.contains { cue in text[index...].starts(with: cue) { $0 | lowerCaseBit == $1 } }
      }
    }
  }

  /// Scripts repeat the names of their variables, and documents those of their fields, so the last results are kept.
  private static let recent = Mutex<[[UInt8]: SecretName]>([:])

  init(_ name: some Collection<UInt8>) {
    let name = Array(name)
    if let known = Self.recent.withLock({ $0[name] }) {
      self = known
      return
    }
    // Most names have no cue. Only their last word counts then, which saves splitting the rest.
    let end = name.lastIndex(where: \.isLetter).map { $0 + 1 } ?? 0
    let start = name[..<end].lastIndex { !$0.isLetter }.map { $0 + 1 } ?? 0
    let isOrdinary =
      !Self.maySuggestSecret(name[...]) && !Self.identifiers.contains(Self.words(in: name[start..<end]).last ?? "")
    let kind = isOrdinary ? .ordinary : SecretName(examining: name)
    Self.recent.withLock { recent in
      if recent.count >= 1000 { recent.removeAll(keepingCapacity: true) }
      if name.count <= 200 { recent[name] = kind }
    }
    self = kind
  }

  init(examining name: [UInt8]) {
    let segments = name.split(separator: UInt8(ascii: "/"))
    let wordsBySegment = segments.map(Self.words)
    let words = Array(wordsBySegment.joined())
    let last = words.last ?? ""
    func parent(of index: Int) -> String { wordsBySegment[..<index].last?.last ?? "" }  // The directory's last word.
    let credentialIndex = segments.indices.first {
      Self.isCredentialName(segments[$0], words: wordsBySegment[$0], after: parent(of: $0))
    }
    // Only the last segment can be exempt. Everything below a directory with a credential's name is a credential.
    func isExempt(_ index: Int) -> Bool {
      index == segments.count - 1 && Self.isCredentialMetadata(wordsBySegment[index], after: parent(of: index))
    }
    if let credentialIndex, !isExempt(credentialIndex) {
      self = .credential
    } else if credentialIndex != nil, Self.locations.contains(last) {
      self = .location
    } else if Self.identifiers.contains(last) {
      let isEnvironmentFile = (segments.last ?? []).suffix(4).elementsEqual(".env".utf8)
      let mayBeSecret = words.contains("session") || isEnvironmentFile  // `session_id` and `prod.env` are not public.
      self = mayBeSecret ? .ordinary : .identifier
    } else if Self.isTopic(last) {
      self = .topic
    } else {
      let isProperty = Self.properties.contains(last) || Self.locations.contains(last)
      self = words.contains(where: Self.isTopic) && !isProperty ? .withinTopic : .ordinary
    }
  }

  /// True if the name alone is a reason to hide the value.
  var suggestsSecret: Bool { self == .credential || self == .topic }

  /// True if only the value itself can be a reason to hide it.
  var isHarmless: Bool { self == .ordinary || self == .identifier }

  private static func isTopic(_ word: String) -> Bool {
    topicEndings.contains(where: word.hasSuffix) && !unrelatedWords.contains(word)
  }

  /// True if a segment only describes a credential, as `password_file`, `token_ttl` and `max_tokens` do.
  private static func isCredentialMetadata(_ words: [String], after parent: String) -> Bool {
    guard let first = words.first, let last = words.last else { return false }
    if locations.contains(last) { return !isSecretAddress(words, after: parent) }
    let isTokenCount =
      (["max", "min", "num"].contains(first) && last == "tokens") || words.contains(["tokens", "per"])
    return properties.contains(last) || isTokenCount || words.suffix(2) == ["key", "prefix"]
  }

  /// True for names such as `webhook_url`, where knowing the address is enough to use it.
  private static func isSecretAddress(_ words: [String], after parent: String) -> Bool {
    addresses.contains(words.last ?? "") && (words + [parent]).contains { $0.hasSuffix("webhook") || $0 == "secret" }
  }

  /// True if a path segment suggests a credential. `parent` is the last word of the segment before it.
  private static func isCredentialName(_ segment: ArraySlice<UInt8>, words: [String], after parent: String) -> Bool {
    if words == ["private"] || words == ["webhooks"] || isSecretAddress(words, after: parent) { return true }
    if !maySuggestSecret(segment) || unrelatedWords.contains(words.joined()) { return false }
    return zip([parent] + words, words).contains { previous, word in
      if unrelatedWords.contains(word) { return false }
      let hasFragment = Array(word.utf8).withUnsafeBytes { credentialFragments.contains(where: $0.contains(text:)) }
      if hasFragment || credentialWords.contains(word) || word.hasSuffix("pw") { return true }
      guard let ending = ["key", "keys"].first(where: word.hasSuffix), previous != "public" else { return false }
      let textBeforeKey = (previous + word).dropLast(ending.count)  // Ends in `api` for both `api_key` and `apikey`.
      if kindsOfKey.contains(where: textBeforeKey.hasSuffix) { return true }
      // After any other word, `key` counts only as in `server.key` or `stripe_key`, and not as in `sort-key`.
      return word == "key" && segment.withUnsafeBytes { keySuffixes.contains(where: $0.contains(text:)) }
    }
  }

  /// Splits at punctuation and digits, and before a capital letter that follows a small one.
  private static func words(in name: ArraySlice<UInt8>) -> [String] {
    var words: [[UInt8]] = [[]]
    for (previous, byte) in zip([0] + name, name) {
      if !byte.isLetter || (byte.isCapital && previous.isSmall) { words.append([]) }
      if byte.isLetter { words[words.count - 1].append(byte) }
    }
    return words.filter { !$0.isEmpty }.map { String(decoding: $0, as: UTF8.self).lowercased() }
  }
}
