import Documents
import Essentials
import StoredValues

/// Decides which stored values to hide from a user who has not asked to see them, and who may be sharing the screen.
///
/// Anything doubtful is hidden, since `get` always shows the value.
package enum Secrets {
  package static let mask = "***"
  /// Larger values would take too long to check.
  static let sizeLimit = 32 * 1024

  /// These count anywhere in a name, also at the end of a word such as `dbpassword`.
  private static let strongWords = [
    "authorization", "bearer", "credential", "credentials", "creds", "dbpass", "passcode", "passphrase", "passwd",
    "password",
    "passwords", "pwd", "secret", "secrets", "token", "webhook",
  ]

  /// These count only as a name's last word: `db_pass` is a secret, but `pass_host` is not.
  private static let finalWords: Set = [
    "auth", "cookie", "cred", "dsn", "hmac", "jwt", "otp", "pass", "pem", "pin", "private", "psk", "pw", "salt", "totp",
  ]

  /// As whole segments, these make a secret of everything below them.
  private static let directories: Set = ["private", "tokens", "webhooks"]

  /// In etcd, the word `key` alone says nothing.
  private static let kindsOfKey = [
    "access", "account", "api", "auth", "client", "encryption", "license", "master", "priv", "private", "secret",
    "session",
    "signing", "ssh", "ssl", "tls",
  ]
  /// More characters than a preview shows, so that a token is recognised even if only its start would be visible.
  private static let headLength = 256

  /// True if the name of a key or variable suggests a secret.
  package static func isSecretName(_ name: some Collection<UInt8>) -> Bool {
    let segments = Array(name).split(separator: UInt8(ascii: "/")).map { Array($0) }
    if namesKey(words(in: Array(name))) { return true }
    return segments.enumerated().contains { index, segment in
      let words = words(in: segment)
      if words.count == 1, directories.contains(words[0]) { return true }
      if words.contains(where: { word in strongWords.contains(where: word.hasSuffix) }) {
        return true
      }
      guard index == segments.count - 1, let last = words.last else { return false }
      return finalWords.contains(last)
        || [".key", "_key", "_KEY"].contains { segment.suffix(4).elementsEqual($0.utf8) }
    }
  }

  /// Splits at punctuation and digits, and before a capital letter that follows a small one.
  private static func words(in name: [UInt8]) -> [String] {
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

  private static func namesKey(_ words: [String]) -> Bool {
    zip([""] + words, words).contains { previous, word in
      guard let ending = ["key", "keys"].first(where: word.hasSuffix) else { return false }
      return kindsOfKey.contains(where: (previous + word).dropLast(ending.count).hasSuffix)
    }
  }

  /// A JSON map or list in which the fields that may be secret are masked; nil for any other value.
  package static func maskingFields(in value: Data) -> Data? {
    guard value.count <= sizeLimit, KubernetesObject(value) == nil, let document = try? Document(json: Array(value)),
      document.string == nil
    else { return nil }
    return (try? masked(document).json()).map { Data($0.utf8) }
  }

  private static func masked(_ document: Document) -> Document {
    let hidden = Document.text(mask.utf8)
    // In `["--password", "x"]` and `{"name": "DB_PASSWORD", "value": "x"}`, one text labels another.
    func isLabel(_ label: Document?) -> Bool { label?.string.map(mentionsCredential) == true }
    if let items = document.items { return items.contains(where: isLabel) ? hidden : .list(items.map(masked)) }
    guard let members = document.members else { return mayBeSecret(document.string ?? "") ? hidden : document }
    if members.contains(where: {
      hasGeneratedToken($0.name[...]) || (["name", "key", "type", "kind"].contains($0.name) && isLabel($0.value))
    }) {
      return hidden
    }
    return .map(members.map { Document.Member($0.key, isSecretName($0.key) ? hidden : masked($0.value)) })
  }

  /// True if the name or the value says that it holds a credential. A script's log hides only these values, since its
  /// reader cannot ask for the others.
  package static func isSecret(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    if isSecretName(name) || EncryptedValue(value) != nil { return true }
    if let object = KubernetesObject(value) { return object.kind == "Secret" }
    let text = String(decoding: value, as: UTF8.self)
    return assignsSecretField(Array(value)) || text.contains("PRIVATE KEY")
      || text.split { $0.isWhitespace || $0 == "\"" }.contains(where: hasAccount)
  }

  package static func mayBeSecret(_ value: Data, named name: some Collection<UInt8>) -> Bool {
    if isSecretName(name) || EncryptedValue(value) != nil { return true }
    // Every object has a generated ID, and most mention tokens.
    if let object = KubernetesObject(value) { return object.kind == "Secret" }
    return value.count > sizeLimit || mayBeSecret(String(decoding: value, as: UTF8.self))
  }

  /// `password=x`, `token: x`, `{"secret":"x"}`, `<password>x`
  package static func assignsSecretField(_ text: [UInt8]) -> Bool {
    let pieces = text.split(omittingEmptySubsequences: false) { ":=>".utf8.contains($0) }
    return pieces.dropLast().contains { piece in
      let name = piece.reversed().drop { " \t\"'\\".utf8.contains($0) }.prefix { !" \t\n\"'/,{<".utf8.contains($0) }
      return isSecretName(name.reversed())
    }
  }

  private static func mayBeSecret(_ value: String) -> Bool {
    let pieces = value.split { $0.isWhitespace || $0 == "\"" }
    return mentionsCredential(value) || pieces.contains(where: hasAccount)
      || hasGeneratedToken(pieces.joined(separator: " ").prefix(headLength))
  }

  private static func mentionsCredential(_ text: String) -> Bool {
    text.utf8.split { " \t\r\n\"'=:,;&?<>{}[]()".utf8.contains($0) }.contains { isSecretName($0) }
  }

  /// `postgres://joe:x@host`, `joe:x@tcp(host)/db`
  private static func hasAccount(_ text: Substring) -> Bool { text.drop { $0 != ":" }.contains("@") }

  package static func hasGeneratedToken(_ text: Substring) -> Bool {
    func runs(ofAtLeast length: Int, where isPart: (Character) -> Bool) -> [Substring] {
      text.split { !$0.isASCII || !isPart($0) }.filter { $0.count >= length && $0.contains(where: \.isLetter) }
    }
    let hexadecimal = runs(ofAtLeast: 32) { $0.isHexDigit || $0 == "-" }
    let alphanumeric = runs(ofAtLeast: 20) { $0.isLetter || $0.isNumber }.filter { Set($0).count >= 8 }
    let mixed = runs(ofAtLeast: 12) { $0.isLetter || $0.isNumber || "+/_-!#$%&*@".contains($0) }.filter { run in
      run.contains(where: \.isNumber) && run.contains(where: \.isUppercase) && run.contains(where: \.isLowercase)
    }
    return !hexadecimal.isEmpty || !alphanumeric.isEmpty || !mixed.isEmpty
  }
}
