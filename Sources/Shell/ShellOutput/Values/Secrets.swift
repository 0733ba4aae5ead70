import Essentials
import StoredValues

/// Decides which stored values to hide from a user who has not asked to see them, and who may be sharing the screen.
///
/// Anything doubtful is hidden, since `get` always shows the value.
package enum Secrets {
  package static let mask = "***"
  /// Larger values would take too long to check.
  static let sizeLimit = 32 * 1024

  private static let fragments = [
    "pass", "secret", "token", "credential", "private", "bearer", "authorization", "pwd", "cookie", "webhook",
  ]
  /// These count only as whole words, because they also occur in harmless ones such as `author` and `ping`.
  private static let shortWords: Set<Substring> = [
    "auth", "cred", "creds", "dsn", "hmac", "jwt", "otp", "pem", "pin", "psk", "pw", "salt", "totp",
  ]
  /// In etcd, the word `key` alone says nothing.
  private static let kindsOfKey = [
    "access", "account", "api", "auth", "client", "encryption", "license", "master", "priv", "session",
    "signing", "ssh", "ssl", "tls",
  ]
  /// More characters than a preview shows, so that a token is recognised even if only its start would be visible.
  private static let headLength = 256

  /// True if the name of a key or variable suggests a secret.
  package static func isSecretName(_ name: some Collection<UInt8>) -> Bool {
    mentionsCredential(String(decoding: name, as: UTF8.self))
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

  /// True unless it is safe to show the difference between two values. Of two JSON documents, only the members that
  /// differ count.
  ///
  /// - Parameter shown: the text that describes the difference.
  package static func mayBeSecret(_ values: [Data], named name: Data, shownAs shown: String) -> Bool {
    guard values.contains(where: { mayBeSecret($0, named: name) }) else { return false }
    let layouts = values.compactMap { PrettyJSON.text(of: $0, spacing: .lines) }.map { Set($0.split(separator: "\n")) }
    guard layouts.count == 2, !isSecretName(name), values.allSatisfy({ KubernetesObject($0) == nil }) else {
      return true
    }
    return mayBeSecret(shown) || layouts[0].symmetricDifference(layouts[1]).contains { mayBeSecret(String($0)) }
  }

  private static func mayBeSecret(_ value: String) -> Bool {
    let pieces = value.split { $0.isWhitespace || $0 == "\"" }
    return mentionsCredential(value) || pieces.contains(where: hasAccount)
      || hasGeneratedToken(pieces.joined(separator: " ").prefix(headLength))
  }

  private static func mentionsCredential(_ text: String) -> Bool {
    let text = text.lowercased()
    if text.contains(".key") || text.contains("_key") { return true }
    let words = text.split { !$0.isLetter }
    let isKindOfKey = { (word: Substring) in kindsOfKey.contains { word.hasSuffix($0) } }
    if zip(words, words.dropFirst()).contains(where: { $1.hasPrefix("key") && isKindOfKey($0) }) {
      return true
    }
    return Set(words).contains { word in
      if let key = word.firstRange(of: "key"), isKindOfKey(word[..<key.lowerBound]) { return true }
      return shortWords.contains(word) || fragments.contains { word.contains($0) }
    }
  }

  /// `postgres://joe:x@host`, `joe:x@tcp(host)/db`
  private static func hasAccount(_ text: Substring) -> Bool { text.drop { $0 != ":" }.contains("@") }

  private static func hasGeneratedToken(_ text: Substring) -> Bool {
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
