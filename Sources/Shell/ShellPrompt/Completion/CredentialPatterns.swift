import ShellCore

/// Recognises names and values that may be credentials.
///
/// It matches more than ``SecretDetector``, because hiding a preview by mistake costs less than losing a history entry.
enum CredentialPatterns {
  private static let fragments = ["credential", "private", "bearer", "authorization", "pwd", "cookie", "webhook"]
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

  static func matches(name: [UInt8]) -> Bool { mentionsCredential(String(decoding: name, as: UTF8.self)) }

  static func matches(value: String) -> Bool {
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
        || SecretDetector.isSecretName(String(word))
    }
  }

  /// `postgres://joe:x@host`, `joe:x@tcp(host)/db`
  private static func hasAccount(_ text: Substring) -> Bool { text.drop { $0 != ":" }.contains("@") }

  private static func hasGeneratedToken(_ text: Substring) -> Bool {
    func runs(ofAtLeast length: Int, where isPart: (Character) -> Bool) -> [Substring] {
      text.split { !$0.isASCII || !isPart($0) }.filter { $0.count >= length }
    }
    let hexadecimal = runs(ofAtLeast: 32) { $0.isHexDigit || $0 == "-" }
    let alphanumeric = runs(ofAtLeast: 20) { $0.isLetter || $0.isNumber }.filter { Set($0).count >= 8 }
    let mixed = runs(ofAtLeast: 12) { $0.isLetter || $0.isNumber || "+/_-!#$%&*@".contains($0) }.filter { run in
      run.contains(where: \.isNumber) && run.contains(where: \.isUppercase) && run.contains(where: \.isLowercase)
    }
    return !hexadecimal.isEmpty || !alphanumeric.isEmpty || !mixed.isEmpty
  }
}
