import Essentials
import ShellLanguage
import StoredValues

/// Decides which values to hide from a user who has not asked to see them, from logs and from the history.
///
/// Anything doubtful is hidden, since `get` always shows the value. The reason to hide a value is its evidence. From
/// weak to strong, that is `.appearance` (looks generated), `.topic` (is stored among credentials), `.token` (has a
/// long random run), `.content` (contains a credential), `.name` (has a credential's name) or `.variable` (was put into
/// a variable for a credential).
package enum Secrets {
  package static let mask = "***"
  /// The maximum size of a value that is inspected. Larger values would take too long.
  static let sizeLimit = 32 * 1024
  /// The number of leading characters to search for tokens. It exceeds a preview's length, to catch a cut-off token.
  private static let headLength = 256
  private static let booleanLikeValues: Set = ["", "0", "1", "true", "false", "yes", "no", "on", "off", "null"]
  private static let markers = ["PRIVATE KEY", "kind: Secret"].map { Array($0.utf8) }
  /// Indexed by byte: whether the byte separates names and values.
  private static let isSeparator = (UInt8.min...UInt8.max).map { " \t\r\n\"'\\=:,;&?<>{}[]()".utf8.contains($0) }

  // These regexes are cached, because they are slow to build. They have no closures, so threads can share them.
  private nonisolated(unsafe) static let path = /[.~]?(?:\/[a-z.][a-z\d._-]*){2,}\/?/
  private nonisolated(unsafe) static let startOfLocation = /(?:[a-z\d_~-]*|[A-Z_${}]+)[.:\/]|[\w\/.-]+\.[a-z\d]+$/
  private nonisolated(unsafe) static let address =
    /\w+:\/\/[\w.:-]+(?:\/v?\d?)?|[\w.-]+\.[\w-]+:\d{2,5}|\d+(?:\.\d+){3}/
  private nonisolated(unsafe) static let quantityOrHost = /[\d.]{1,5}[a-z]{0,2}|[\w-]+:\d{2,5}/

  package static func isSecret(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    (value.count > sizeLimit && KubernetesObject(value) == nil) || evidence(for: value, named: name) != .none
  }

  /// True if the name alone suggests a secret. Use it when the value is not known.
  package static func isSecretName(_ name: some Collection<UInt8>) -> Bool { SecretName(name).suggestsSecret }

  /// True for a commit hash that only looks like a secret. Errors show its start, as they need it to be of use.
  package static func isPlainCommitHash(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    let text = value.trimmed
    return text.count == 40 && text.allSatisfy("0123456789abcdef".utf8.contains)
      && evidence(for: value, named: name) <= .appearance
  }

  /// True if the key's name makes this value a secret. That excludes values such as `true` and paths.
  package static func isSecretByName(_ value: Data, at key: Data) -> Bool {
    isSecretName(key) && evidence(for: value, named: key) == .name
  }

  package static func evidence(for value: Data, named name: some Collection<UInt8>) -> SecretEvidence {
    let kind = SecretName(name)
    if kind.isHarmless, isPlainlyHarmless(Array(value)), rootName(forKey: name).isEmpty { return .none }
    return evidence(examining: value, named: name, kind)
  }

  static func evidence(examining value: Data, named name: some Collection<UInt8>, _ kind: SecretName) -> SecretEvidence
  {
    if let object = KubernetesObject(value) {
      // Don't inspect the content: every Kubernetes object has a generated ID, and most mention tokens.
      if kind == .credential { return .name }
      return object.kind == "Secret" ? .content : .none
    }
    if let document = jsonDocument(in: value, named: name) { return evidence(inFieldsOf: document, at: name) }
    let found = max(EncryptedValue(value) == nil ? .none : .content, evidence(inText: Array(value), kind))
    // Parse suspicious YAML, because only its structure shows that `name: DB_PASSWORD` labels the next line.
    guard found == .appearance || found == .topic, case .yaml(let document) = StructuredValue(value) else {
      return found
    }
    return max(found, evidence(inFieldsOf: document, at: name))
  }

  /// The evidence that a value had under its old name, or `.none` if the new name is judged alike, so none is lost.
  package static func evidence(
    for value: Data, lostByRenaming old: some Collection<UInt8>, to new: some Collection<UInt8>
  ) -> SecretEvidence {
    areJudgedAlike(old, new) ? .none : evidence(for: value, named: old)
  }

  /// True if every value has the same evidence under both names.
  package static func areJudgedAlike(_ one: some Collection<UInt8>, _ other: some Collection<UInt8>) -> Bool {
    SecretName(one) == SecretName(other) && rootName(forKey: one) == rootName(forKey: other)
  }

  /// The evidence that a variable is a credential itself, and not a document that contains one.
  package static func evidence(forVariable name: String, holding value: Data) -> SecretEvidence {
    guard value.isEmpty ? isSecretName(name.utf8) : isCredential(value, named: name.utf8) else { return .none }
    // The evidence is weaker if the name is suspicious only for its `_KEY` suffix, as in `SORT_KEY=id`.
    let suffix = "_key"  // `SecretName` flags `_key` after any word, but `-key` only after words such as `api`.
    let hasOnlyKeySuffix =
      name.lowercased().hasSuffix(suffix) && SecretName((name.dropLast(suffix.count) + "-key").utf8) == .ordinary
    return hasOnlyKeySuffix ? .content : .variable
  }

  private static func isCredential(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    // A document is a credential only by its name. Parsing comes last, because it costs the most.
    let hasSecretName = isSecretName(name)
    if !hasSecretName, value.count > sizeLimit || Array(value).trimmed.contains(UInt8(ascii: "\n")) { return false }
    let found = evidence(for: value, named: name)
    guard found >= .content, hasSecretName || StructuredValue(value) == nil else { return false }
    let text = String(decoding: value, as: UTF8.self)
    // A user name without a password, as in `ssh://git@host`, is not a credential.
    if found == .content {
      let withoutUser = text.trimmingPrefix(/(?:[\w+]+:\/\/|mailto:)[a-z\d._-]{1,19}@/)
      return evidence(for: Data(withoutUser.utf8), named: name) >= .token
    }
    // A path in a variable that ends in `key`, as in `LOCK_KEY=/lock`, is an etcd key and not a cryptographic one. The
    // exception is a name that is still secret when spelled with `-key`, as `API_KEY` is.
    let variable = String(decoding: name, as: UTF8.self).lowercased()
    let mayNameEtcdKey = variable.hasSuffix("key") && !isSecretName(variable.replacing("_key", with: "-key").utf8)
    return !mayNameEtcdKey || text.wholeMatch(of: /[a-z\d._-]*\/[a-z\d.\/_-]+/) == nil
  }

  static func evidence(inText bytes: [UInt8], _ name: SecretName) -> SecretEvidence {
    name.isHarmless && isPlainlyHarmless(bytes) ? .none : evidence(examiningText: bytes, name)
  }

  static func evidence(examiningText bytes: [UInt8], _ name: SecretName) -> SecretEvidence {
    let hasSecretName = mayBeCredential(bytes[...], name)
    // An identifier is expected to look random, so search it for tokens only if it contains `NAME=VALUE`.
    let hasToken = (name != .identifier || hasAssignment(bytes)) && hasRandomToken(bytes)
    if hasSecretName, name != .withinTopic { return .name }
    // A name such as `/auth/admin` is weaker evidence, so the value must also be a single line with a token.
    if hasSecretName, hasToken, !bytes.trimmed.contains(UInt8(ascii: "\n")) { return .name }
    let hasMarker = bytes.withUnsafeBytes { markers.contains(where: $0.contains(text:)) }
    if hasMarker || (bytes.contains(UInt8(ascii: "@")) && pieces(of: bytes).contains(where: hasURLUserInfo)) {
      return .content
    }
    if hasToken { return max(.token, evidence(inAssignmentsOf: bytes)) }
    if hasSecretName { return max(.topic, evidence(inAssignmentsOf: bytes)) }
    let assigned = evidence(inAssignmentsOf: bytes)
    guard assigned == .none, name != .identifier else { return assigned }
    let head = Array(pieces(of: bytes, limit: headLength).joined(separator: " ".utf8))
    return hasGeneratedToken(head[...], within: headLength) ? .appearance : .none
  }

  /// Splits at white space and double quotes.
  private static func pieces(of text: [UInt8], limit: Int = .max) -> ArraySlice<ArraySlice<UInt8>> {
    text.split(maxSplits: limit) { $0 <= UInt8(ascii: " ") || $0 == UInt8(ascii: "\"") }.prefix(limit)
  }

  /// True if the name suggests a credential, and the value doesn't rule that out. A password may well be `1234`.
  private static func mayBeCredential(_ value: ArraySlice<UInt8>, _ name: SecretName) -> Bool {
    guard name.suggestsSecret || name == .withinTopic || name == .location else { return false }
    let text = String(decoding: value.trimmed, as: UTF8.self)
    if booleanLikeValues.contains(text.lowercased()) { return false }
    if value.contains(UInt8(ascii: "/")), text.wholeMatch(of: path) != nil { return false }
    if name == .credential { return true }
    // A location is harmless if it looks like a path or URL, and has no query string that could contain an API key.
    if name == .location { return text.contains("?") || text.prefixMatch(of: startOfLocation) == nil }
    // A regex is slow, and neither of the two matches mere words, as in `mode: oidc`.
    if value.allSatisfy({ $0.isLetter || " :_-".utf8.contains($0) }) { return true }
    if text.wholeMatch(of: address) != nil { return false }
    return name == .topic || text.wholeMatch(of: quantityOrHost) == nil  // Such as `10s` or `db:5432`.
  }

  /// The evidence from assignments such as `password=x`, `token: x`, `<secret>x` and, more weakly, `--password x`.
  private static func evidence(inAssignmentsOf text: [UInt8]) -> SecretEvidence {
    let tokens = words(in: text)
    var found = SecretEvidence.none
    for (token, next) in zip(tokens, tokens.dropFirst()) where SecretName.maySuggestSecret(token) {
      let name = SecretName(token)
      guard name.suggestsSecret || name == .location, !token.starts(with: "//".utf8) else { continue }  // Skips URLs.
      let gap = text[token.endIndex..<next.startIndex]
      let line = text[next.startIndex...].prefix(headLength).prefix { $0 != UInt8(ascii: "\n") }
      let value = line.prefix { !"\"',;&<}".utf8.contains($0) }
      // A value that runs on after punctuation, as in `password=1&x7`, is a credential however harmless its start is.
      if name == .credential, assigns(gap), !endsValue(line[value.endIndex...]) { return .content }
      // Apply the weaker rule of `.withinTopic` to `auth:8080`, which may be a host and a port.
      let mayBeHost = name == .topic && gap.elementsEqual(":".utf8)
      guard mayBeCredential(value, mayBeHost ? .withinTopic : name) else { continue }
      // Count an XML element as an assignment, because attributes can separate its name from its value.
      let isElement = name == .credential && text[..<token.startIndex].last == UInt8(ascii: "<")
      if assigns(gap) || isElement { return .content }
      // Ignore a directive such as nginx's `proxy_pass http://backend`.
      let forwardsToURL = token.contains("_pass".utf8) && text[next.endIndex...].starts(with: "://".utf8)
      if !forwardsToURL { found = .appearance }
    }
    return found
  }

  /// Extracts the likely passwords: values after a credential's name, passwords in URLs, and generated tokens.
  static func passwords(in text: [UInt8]) -> [ArraySlice<UInt8>] {
    let tokens = words(in: text)
    var found: [ArraySlice<UInt8>] = []
    for (token, next) in zip(tokens, tokens.dropFirst()) where SecretName.maySuggestSecret(token) {
      let name = SecretName(token)
      guard name.suggestsSecret || name == .location, !token.starts(with: "//".utf8) else { continue }  // Skips URLs.
      // Punctuation may end the password, or be a part of it.
      let withPunctuation = text[next.startIndex...].prefix(headLength).prefix { !" \t\r\n\"'".utf8.contains($0) }
      found += [next, withPunctuation].filter { mayBeCredential($0, name) }
    }
    for piece in text.split(whereSeparator: { $0 <= UInt8(ascii: " ") }) where hasURLUserInfo(piece) {
      let account = piece[(piece.firstRange(of: "://".utf8)?.upperBound ?? piece.startIndex)...]
      let rest = account.drop { $0 != UInt8(ascii: ":") }.dropFirst()
      if let end = rest.lastIndex(of: UInt8(ascii: "@")) { found.append(rest[..<end]) }
    }
    let segments = tokens.flatMap { $0.split(whereSeparator: "/@".utf8.contains) }
    return found + (tokens + segments).filter { hasGeneratedToken($0) }
  }

  static func words(in text: [UInt8]) -> [ArraySlice<UInt8>] { text.split { isSeparator[Int($0)] } }

  /// True for `NAME=VALUE`, but not for the padding of Base64.
  private static func hasAssignment(_ text: [UInt8]) -> Bool {
    let equals = UInt8(ascii: "=")
    return zip(text, text.dropFirst()).contains { $0 == equals && $1 != equals && $1 > UInt8(ascii: " ") }
  }

  private static func assigns(_ separators: ArraySlice<UInt8>) -> Bool {
    separators.contains(where: ":=>".utf8.contains)
  }

  /// True if only punctuation, a comment, a tag or another setting follows. Otherwise, the punctuation may be part of a
  /// password that starts harmlessly, such as `1&x7`.
  private static func endsValue(_ restOfLine: ArraySlice<UInt8>) -> Bool {
    let word = restOfLine.drop { isSeparator[Int($0)] }.prefix { !isSeparator[Int($0)] }
    if word.isEmpty || word.elementsEqual("#".utf8) { return true }
    return assigns(restOfLine[word.endIndex...].prefix { isSeparator[Int($0)] })
  }

  /// True for `postgres://joe:x@host` and `joe:x@tcp(host)/db`, but not for the image `shop:1.5@sha256:…`.
  private static func hasURLUserInfo(_ text: ArraySlice<UInt8>) -> Bool {
    // SSH has no tokens in the place of a user, so `ssh://git@host` needs a second colon, as `git@host` needs one.
    let address = text.starts(with: "ssh://".utf8) ? text.dropFirst("ssh://".utf8.count) : text
    let rest = address.drop { $0 != UInt8(ascii: ":") }.drop { $0 != UInt8(ascii: "@") }
    return !rest.isEmpty && (!rest.starts(with: "@sha256:".utf8) || rest.dropFirst().contains(UInt8(ascii: "@")))
  }
}
