import ShellLanguage

/// Hides the passwords of a line in the errors that quote it. Those of a script often end up in a log.
///
///     unknown command "user joe:***"     login does not take "***"     'http://joe:***@host' is not a valid endpoint
struct PasswordMask {
  private static let mask = "***"

  private var replacements: [(secret: String, shown: String)] = []

  init(_ words: [String]) {
    guard SecretDetector.holdsSecret(words) else { return }
    for (previous, word) in zip([""] + words, words) {
      for address in word.split(separator: "://").dropFirst() {
        guard let colon = address.firstIndex(of: ":"), let at = address[colon...].lastIndex(of: "@") else { continue }
        replacements.append((String(address[colon...at]), ":\(Self.mask)@"))
      }
      let parts = word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1).map(String.init) : [previous, word]
      guard parts.count == 2, parts[0].hasPrefix("--") else { continue }
      let flag = String(parts[0].dropFirst(2))
      if SecretDetector.passwords.contains(flag) { hide(password: parts[1]) }
      if SecretDetector.users.contains(flag) { hide(account: parts[1]) }
    }

    let names = SecretDetector.names(in: words)
    guard SecretDetector.commandTakesSecret(names[...]) else { return }
    for name in names { hide(account: name) }
    // Words after the user's name: `login joe x`, `user add joe x`.
    let command = names.drop { !["login", "user"].contains($0.lowercased()) }
    for name in command.dropFirst(command.first?.lowercased() == "login" ? 2 : 3) { hide(password: name) }
  }

  private mutating func hide(account: String) {
    if SecretDetector.isAccount(account) { replace(account, with: "\(account.prefix { $0 != ":" }):\(Self.mask)") }
  }

  private mutating func hide(password: String) {
    // An ordinary word may also be one of the error's own, and hiding it there would give it away.
    let quote = password.count < 4 || password.allSatisfy { $0.isLetter || $0.isNumber } ? "\"" : ""
    replace(password, with: Self.mask, between: quote)
  }

  private mutating func replace(_ word: String, with shown: String, between quote: String = "") {
    // Errors shorten long words, and escape unprintable ones.
    for form in [word, Quoting.shown(Array(word.utf8))] {
      replacements.append((quote + form + quote, quote + shown + quote))
    }
  }

  func applied(to text: String) -> String {
    replacements.reduce(text) { $0.replacing($1.secret, with: $1.shown) }
  }

  /// Returns the error itself if it has no password.
  func applied(to error: any Error) -> any Error {
    let original = ShellError(any: error)
    var masked = original.rewording(applied)
    for part in [\ShellError.plainMessage, \.cause, \.remedy] {
      masked[keyPath: part] = original[keyPath: part].map(applied)
    }
    return masked == original ? error : masked
  }
}
