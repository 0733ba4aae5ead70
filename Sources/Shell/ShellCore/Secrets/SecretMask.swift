import EtcdAPI
import ShellLanguage
import ShellOutput
import ShellSyntax

/// Hides a command line's secrets in the messages that quote the line, because messages often end up in a log.
///
///     unknown command "user joe:***"     login does not take "***"     'http://joe:***@host' is not a valid endpoint
package struct SecretMask {
  /// The number of leading bytes of a secret to search for. No error quotes a large value in full.
  private static let searchedLength = 4096

  private var replacements: [(secret: String, shown: String)] = []
  private var secrets: Set<String> = []
  /// The secrets that could be words of a message. They are masked at its start, as in `*** is not a valid lease ID`.
  private var possibleSubjects: [String] = []
  private let parser: Parser

  /// For words that have no tree, such as the program's arguments.
  ///
  /// - Parameter showsValues: true to hide only the passwords of logins.
  package init(_ words: [Word], table: CommandTable, showsValues: Bool = false) {
    self.init(.command(SimpleCommand(nil, words: words, nameCount: 0)), table: table, showsValues: showsValues)
  }

  init(_ call: Call, table: CommandTable, showsValues: Bool, loginPassword: String? = nil) {
    parser = table.parser
    var finder = SecretFinder(table: table)
    finder.loginPassword = loginPassword
    finder.showsValues = showsValues
    finder.showsCommitHashes = true
    for (part, secrets) in finder.secrets(in: call) { add(secrets, in: part.words) }
  }

  private mutating func add(_ found: [SecretFinder.Secret], in words: [Word]) {
    let secretIndices = Set(found.map(\.index))
    let otherWords = words.indices.filter { !secretIndices.contains($0) }.map { words[$0] }
    for secret in found {
      let word = words[secret.index]
      let bytes = Array(word.bytes[secret.range])
      let text = String(decoding: bytes.prefix(Self.searchedLength), as: UTF8.self)
      secrets.insert(text)
      if secret.range != word.bytes.indices { addReplacement(of: word.bytes, shownAs: word.masking([secret.range])) }
      if let verbatim = word.sourceIfLossy { addReplacement(of: verbatim, shownAs: word.masking([secret.range])) }
      // Also mask the part before the first `=`, because the error for an unknown flag quotes only that.
      if word.looksLikeFlag, bytes == word.bytes {
        addReplacement(of: Array(bytes.prefix { $0 != UInt8(ascii: "=") }), shownAs: Secrets.mask)
      }
      // A short or alphanumeric secret may also occur in the message's wording, and a variable's value in a key's name.
      // A mask there would reveal the secret, so mask it only between the delimiters that surround arguments.
      let isShortOrPlain = text.count < 4 || text.allSatisfy { $0.isLetter || $0.isNumber }
      let argumentDelimiters = [
        ("\"", "\""), (" ", "\""), ("=", ""), ("= ", ""), (":", "@"), ("echo ", ""), ("-password ", ""),
      ]
      let isInKeyName = word.hasSecretVariable && otherWords.contains { $0.bytes.contains(bytes) }
      let delimiters = (isShortOrPlain || isInKeyName) ? argumentDelimiters : [("", "")]
      for (before, after) in delimiters {
        addReplacement(of: bytes, shownAs: Secrets.mask, between: before, after)
      }
      // A secret may also stand as a separate word, unless that could be one of the message's own.
      guard text.count >= 4 else { continue }
      if text.allSatisfy(\.isLowercase), !word.hasSecretVariable {
        possibleSubjects.append(text)
        continue
      }
      for (before, after) in [(" ", " "), (" ", ":"), (" ", ";"), (" ", ","), ("'", "'")] {
        addReplacement(of: bytes, shownAs: Secrets.mask, between: before, after)
      }
    }
  }

  private mutating func addReplacement(
    of bytes: [UInt8], shownAs shown: String, between before: String = "", _ after: String = ""
  ) {
    let head = bytes.prefix(Self.searchedLength)
    // Errors may shorten, escape or quote the word.
    for form in [String(decoding: head, as: UTF8.self), Quoting.shown(bytes), Quoting.quoted(head)] {
      replacements.append((before + form + after, before + shown + after))
    }
  }

  package func applied(to text: String) -> String {
    let subject = possibleSubjects.first { text.hasPrefix("\($0) ") }
    let text = subject.map { Secrets.mask + text.dropFirst($0.count) } ?? text
    // Pad the text temporarily, so that a secret with spaces as its delimiters also matches at either end.
    let padded = replacements.reduce(" \(text) ") { $0.replacing($1.secret, with: $1.shown) }
    return String(padded.trimmingPrefix(" ").dropLast(padded.hasSuffix(" ") ? 1 : 0))
  }

  /// True if a command line, or an argument in it, contains a password.
  ///
  /// Quoting changes the spelling of a password such as `it's`, so the arguments are unquoted. That is repeated,
  /// because an argument may itself be a command line, as with `-c`.
  private func revealsPassword(_ word: Word) -> Bool {
    let text = word.text
    if secrets.contains(text) || applied(to: text) != text { return true }
    if secrets.contains(where: { text.hasSuffix(":\($0)") }) { return true }
    let arguments = (try? parser.statements(in: text))?.flatMap(\.words) ?? []
    return arguments.contains { $0.bytes.count < word.bytes.count && revealsPassword($0) }
  }

  /// Masks the secrets in an error. Returns the error unchanged if it contains none.
  package func applied(to error: any Error) -> any Error {
    let original = ShellError(any: error)
    var masked = original.rewording(applied)
    for part in [\ShellError.cause, \.remedy, \.footnote] {
      masked[keyPath: part] = original[keyPath: part].map(applied)
    }
    // Drop suggestions that contain a password: if they were masked, running them would use `***` as the password.
    masked.commands.removeAll { revealsPassword(Word($0.text)) }
    if masked == original { return error }
    masked.otherWordings += original.wordings
    return masked
  }
}

extension Word {
  /// The word's text with one mask that covers all of the ranges.
  func masking(_ ranges: [Range<Int>]) -> String {
    guard let start = ranges.map(\.lowerBound).min(), let end = ranges.map(\.upperBound).max() else { return text }
    return String(decoding: Array(bytes[..<start]) + Array(Secrets.mask.utf8) + bytes[end...], as: UTF8.self)
  }
}
