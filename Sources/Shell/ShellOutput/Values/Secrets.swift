import Documents
import Essentials
import ShellLanguage
import StoredValues

/// Decides which values to hide from a user who has not asked to see them, from logs and from the history.
///
/// Anything doubtful is hidden, since `get` always shows the value.
package enum Secrets {
  /// The reasons to hide a value, from the weakest to the strongest.
  package enum Evidence: Comparable {
    case none
    /// The value looks generated, or mentions a credential.
    case appearance
    /// The value assigns or contains a credential.
    case content
    case name
  }

  package static let mask = "***"
  /// Larger values would take too long to check.
  static let sizeLimit = 32 * 1024
  /// More characters than a preview shows, so that a token is recognised even if only its start would be visible.
  private static let headLength = 256
  private static let switches: Set = ["", "0", "1", "true", "false", "yes", "no", "on", "off", "null"]
  private static let markers = ["PRIVATE KEY", "kind: Secret"].map { Array($0.utf8) }
  /// By byte, whether it separates names and values.
  private static let isSeparator = (UInt8.min...UInt8.max).map { " \t\r\n\"'\\=:,;&?<>{}[]()".utf8.contains($0) }
  private static let shortestToken = 12

  package static func isSecret(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    (value.count > sizeLimit && KubernetesObject(value) == nil) || evidence(for: value, named: name) != .none
  }

  /// For a value that is not known.
  package static func isSecretName(_ name: some Collection<UInt8>) -> Bool { SecretName(name).suggestsSecret }

  package static func evidence(for value: Data, named name: some Collection<UInt8>) -> Evidence {
    let kind = SecretName(name)
    if let object = KubernetesObject(value) {
      // Every object has a generated ID, and most mention tokens.
      if kind == .credential { return .name }
      return object.kind == "Secret" ? .content : .none
    }
    var found: Evidence = EncryptedValue(value) == nil ? .none : .content
    guard let document = document(in: value, named: name) else {
      return max(found, evidence(inText: Array(value), kind))
    }
    _ = masked(document, named: rootName(forKey: name), &found)
    return min(found, .content)
  }

  /// A JSON map or list in which the secret fields are masked; nil if the value can only be hidden as a whole.
  package static func maskingFields(in value: Data, named name: some Collection<UInt8>) -> Data? {
    guard KubernetesObject(value) == nil, let document = document(in: value, named: name) else { return nil }
    var found = Evidence.none
    return (try? masked(document, named: rootName(forKey: name), &found).json()).map { Data($0.utf8) }
  }

  private static func document(in value: Data, named name: some Collection<UInt8>) -> Document? {
    guard value.count <= sizeLimit, "{[".utf8.contains(value.trimmed.first ?? 0), !isSecretName(name) else {
      return nil
    }
    return try? Document(json: Array(value))
  }

  /// The fields of a webhook include its secret address. Other topics, such as `auth`, are mostly just services.
  private static func rootName(forKey name: some Collection<UInt8>) -> [UInt8] {
    let webhook = Array("webhook".utf8)
    return Array(name).withUnsafeBytes { $0.contains(text: webhook) } ? webhook : []
  }

  /// A field's name is its path, as if the document were split into keys.
  private static func masked(_ document: Document, named name: [UInt8], _ found: inout Evidence) -> Document {
    // In `["--password", "x"]` and `{"name": "DB_PASSWORD", "value": "x"}`, one text labels another.
    func path(labelledBy labels: [Document]) -> [UInt8] {
      labels.compactMap(\.bytes).first(where: isSecretName).map { name + "/".utf8 + $0 } ?? name
    }
    var own = Evidence.none
    if let bytes = document.bytes {
      own = evidence(inText: bytes, SecretName(name))
    } else if SecretName(name) == .credential {
      own = .name
    } else if let items = document.items {
      return .list(zip([.null] + items, items).map { masked($1, named: path(labelledBy: [$0]), &found) })
    } else if let members = document.members {
      let parent = path(labelledBy: ["name", "key", "type", "kind"].compactMap { document[$0] }) + "/".utf8
      let shown = members.map { Document.Member($0.key, masked($0.value, named: parent + $0.key, &found)) }
      guard members.contains(where: { hasGeneratedToken($0.name[...]) }) else { return .map(shown) }
      own = .appearance
    }
    found = max(found, own)
    return own == .none ? document : .text(mask.utf8)
  }

  private static func evidence(inText bytes: [UInt8], _ name: SecretName) -> Evidence {
    let isNamed = isCredential(bytes[...], name)
    if isNamed, name != .withinTopic { return .name }
    let pieces = bytes.split { $0 <= UInt8(ascii: " ") || $0 == UInt8(ascii: "\"") }
    let hasMarker = bytes.withUnsafeBytes { markers.contains(where: $0.contains(text:)) }
    if hasMarker || pieces.contains(where: hasAccount) { return .content }
    let head = String(decoding: Array(pieces.prefix(headLength).joined(separator: " ".utf8)), as: UTF8.self)
    let looksGenerated = name != .identifier && hasGeneratedToken(head.prefix(headLength))
    return max(evidence(inAssignmentsOf: bytes), isNamed || looksGenerated ? .appearance : .none)
  }

  /// True if the name suggests a credential, and the value doesn't rule that out. A password may well be `1234`.
  private static func isCredential(_ value: ArraySlice<UInt8>, _ name: SecretName) -> Bool {
    guard name.suggestsSecret || name == .withinTopic || name == .location else { return false }
    let text = String(decoding: value.trimmed, as: UTF8.self)
    if switches.contains(text.lowercased()) { return false }
    // A regular expression is slow to set up.
    if value.contains(UInt8(ascii: "/")), text.wholeMatch(of: /[.~]?(?:\/[a-z.][a-z\d._-]*){2,}\/?/) != nil {
      return false
    }
    if name == .credential { return true }
    // A path or a URL has a separator after at most one plain word or variable, or else an extension. A query may
    // contain a key.
    if name == .location {
      return text.contains("?") || text.prefixMatch(of: /(?:[a-z\d_~-]*|[A-Z_${}]+)[.:\/]|[\w\/.-]+\.[a-z\d]+$/) == nil
    }
    if text.wholeMatch(of: /\w+:\/\/[\w.:-]+(?:\/v?\d?)?|[\w.-]+\.[\w-]+:\d{2,5}|\d+(?:\.\d+){3}/) != nil {
      return false
    }
    return name == .topic || text.wholeMatch(of: /[\d.]{1,5}[a-z]{0,2}|[\w-]+:\d{2,5}/) == nil
  }

  /// `password=x`, `token: x`, `<secret>x`, and less certainly `--password x`.
  private static func evidence(inAssignmentsOf text: [UInt8]) -> Evidence {
    let tokens = text.split { isSeparator[Int($0)] }
    var found = Evidence.none
    for (token, next) in zip(tokens, tokens.dropFirst()) where SecretName.maySuggestSecret(token) {
      let name = SecretName(token)
      guard name.suggestsSecret || name == .location, !token.starts(with: "//".utf8) else { continue }
      let gap = text[token.endIndex..<next.startIndex]
      let line = text[next.startIndex...].prefix(headLength).prefix { $0 != UInt8(ascii: "\n") }
      let value = line.prefix { !"\"',;&<}".utf8.contains($0) }
      if name == .credential, assigns(gap), !endsValue(line[value.endIndex...]) { return .content }
      // In `auth:8080`, the name is that of a host.
      guard isCredential(value, name == .topic && gap.elementsEqual(":".utf8) ? .withinTopic : name) else { continue }
      // Attributes can come between an element's name and its value.
      let isElement = name == .credential && text[..<token.startIndex].last == UInt8(ascii: "<")
      if assigns(gap) || isElement { return .content }
      // As in nginx's `proxy_pass http://backend`.
      let forwardsToURL = token.contains("_pass".utf8) && text[next.endIndex...].starts(with: "://".utf8)
      if !forwardsToURL { found = .appearance }
    }
    return found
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

  /// `postgres://joe:x@host`, `joe:x@tcp(host)/db`
  private static func hasAccount(_ text: ArraySlice<UInt8>) -> Bool {
    text.drop { $0 != UInt8(ascii: ":") }.contains(UInt8(ascii: "@"))
  }

  package static func hasGeneratedToken(_ text: Substring) -> Bool {
    // Bytes are much faster to split than characters, and rule out most prose.
    guard Array(text.utf8).split(separator: UInt8(ascii: " ")).contains(where: { $0.count >= shortestToken }) else {
      return false
    }
    func runs(ofAtLeast length: Int, where isPart: (Character) -> Bool) -> [Substring] {
      text.split { !$0.isASCII || !isPart($0) }.filter { $0.count >= length && $0.contains(where: \.isLetter) }
    }
    let hexadecimal = runs(ofAtLeast: 32) { $0.isHexDigit || $0 == "-" }
    let alphanumeric = runs(ofAtLeast: 20) { $0.isLetter || $0.isNumber }.filter { run in
      // Half of all random letters are capitals, unlike those of `maxIdleConnectionsPerHost`.
      let isCamelCase = run.allSatisfy(\.isLetter) && (1...run.count / 4).contains(run.count(where: \.isUppercase))
      return Set(run).count >= 8 && !isCamelCase
    }
    let mixed = runs(ofAtLeast: shortestToken) { $0.isLetter || $0.isNumber || "+/_-!#$%&*@".contains($0) }.filter {
      run in
      run.contains(where: \.isNumber) && run.contains(where: \.isUppercase) && run.contains(where: \.isLowercase)
    }
    return !hexadecimal.isEmpty || !alphanumeric.isEmpty || !mixed.isEmpty
  }
}
