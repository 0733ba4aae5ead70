import EtcdAPI
import ShellLanguage
import ShellOutput

/// Hides the passwords of a line in the errors that quote it. Those of a script often end up in a log.
///
///     unknown command "user joe:***"     login does not take "***"     'http://joe:***@host' is not a valid endpoint
package struct PasswordMask {
  /// No error quotes a large value in full, and searching all of it would be slow.
  private static let searchedLength = 4096

  private var replacements: [(secret: String, shown: String)] = []
  private var passwords: Set<String> = []

  private let detector: SecretDetector

  package init(_ bytes: some Sequence<[UInt8]>, table: CommandTable) {
    detector = SecretDetector(table: table)
    let words = bytes.map { String(decoding: $0.prefix(Self.searchedLength), as: UTF8.self) }
    for (word, next) in zip(words, words.dropFirst() + [""]) {
      for address in word.split(separator: "://").dropFirst() {
        guard let colon = address.firstIndex(of: ":"), let at = address[colon...].lastIndex(of: "@") else { continue }
        replacements.append((String(address[colon...at]), ":\(Secrets.mask)@"))
      }
      hideValue(of: word, next: next)
    }
    hideArguments(SecretDetector.names(in: words))
  }

  /// `--password x`, `-password=x`, `"--user joe:x"`, `ETCDCTL_PASSWORD=x`
  private mutating func hideValue(of word: String, next: String) {
    let parts = word.drop(while: Self.isDash).split(maxSplits: 1) { $0 == "=" || $0 == " " }.map(String.init)
    guard let name = parts.first else { return }
    let isAssignment = word.hasPrefix("\(name)=") && name.allSatisfy { Self.isAlphanumeric($0) || $0 == "_" }
    guard isAssignment || Self.isDash(word.first!) else { return }
    let value = parts.count == 2 ? parts[1] : next
    if detector.users.contains(name) { hide(account: value) }
    if SecretDetector.namesPassword(name), !name.hasPrefix("no-") { hide(password: value) }
  }

  /// `login joe:x`, `login joe x`, `user add joe x`, `let password = x`
  private mutating func hideArguments(_ names: [String]) {
    guard detector.commandTakesSecret(names[...]) else { return }
    if names.count == 4, detector.table[names[0]]?.syntax == .assignment { return hide(password: names[3]) }
    let command = names.drop { !detector.accountCommands.contains($0.lowercased()) }
    // The other commands for users take names that may contain colons.
    if let known = detector.table[command.prefix(2).joined(separator: " ")], known.parameters.count > 1 {
      return
    }
    for name in names { hide(account: name) }
    let extra = command.dropFirst(detector.table[command.first?.lowercased() ?? ""] != nil ? 2 : 3)
    for name in extra.prefix(while: { $0.contains(where: Self.isAlphanumeric) && !Self.isDash($0.first!) }) {
      hide(password: name)
    }
  }

  private mutating func hide(account: String) {
    let name = account.prefix { $0 != ":" }
    let isAddress = name.contains(".") && name.allSatisfy { $0.isNumber || $0 == "." }
    if SecretDetector.isAccount(account), !name.isEmpty, !isAddress {
      replace(account, with: "\(name):\(Secrets.mask)")
    }
  }

  private mutating func hide(password: String) {
    if password.isEmpty { return }
    passwords.insert(password)
    // An ordinary word may also be one of the error's own, and hiding it there would give it away.
    let isOrdinary = password.count < 4 || password.allSatisfy(Self.isAlphanumeric)
    for (before, after) in isOrdinary ? [("\"", "\""), ("=", ""), ("echo ", ""), ("-password ", "")] : [("", "")] {
      replace(password, with: Secrets.mask, between: before, after)
    }
  }

  private mutating func replace(_ word: String, with shown: String, between before: String = "", _ after: String = "") {
    // Errors may shorten, escape or quote the word.
    for form in [word, Quoting.shown(Array(word.utf8)), Quoting.quoted(word.utf8)] {
      replacements.append((before + form + after, before + shown + after))
    }
  }

  private static func isDash(_ character: Character) -> Bool { character.unicodeScalars.first!.properties.isDash }
  private static func isAlphanumeric(_ character: Character) -> Bool { character.isLetter || character.isNumber }

  package func applied(to text: String) -> String {
    replacements.reduce(text) { $0.replacing($1.secret, with: $1.shown) }
  }

  func isPassword(_ word: Word) -> Bool {
    passwords.contains(String(decoding: word.bytes.prefix(Self.searchedLength), as: UTF8.self))
  }

  /// The word as it may be shown; nil if it has no password.
  func applied(toWord word: Word) -> String? {
    let masked = applied(to: word.text)
    return masked == word.text ? nil : masked
  }

  /// True if a command line, or an argument in it, contains a password.
  ///
  /// Quoting changes the spelling of a password such as `it's`, so the arguments are unquoted. That is repeated,
  /// because an argument may itself be a command line, as with `-c`.
  private func revealsPassword(_ word: Word) -> Bool {
    let text = word.text
    if isPassword(word) || applied(to: text) != text { return true }
    if passwords.contains(where: { text.hasSuffix(":\($0)") }) { return true }
    let arguments = (try? Tokenizer.statements(in: text))?.flatMap(\.words) ?? []
    return arguments.contains { $0.bytes.count < word.bytes.count && revealsPassword($0) }
  }

  /// Returns the error itself if it has no password.
  package func applied(to error: any Error) -> any Error {
    let original = ShellError(any: error)
    var masked = original.rewording(applied)
    for part in [\ShellError.cause, \.remedy] {
      masked[keyPath: part] = original[keyPath: part].map(applied)
    }
    // A command with a masked password would set or send the mask.
    masked.commands.removeAll { revealsPassword(Word($0.text)) }
    return masked == original ? error : masked
  }
}
