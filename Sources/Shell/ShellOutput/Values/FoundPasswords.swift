import Documents
import Essentials
import ShellLanguage

/// The passwords in the secret fields of a document, which its other fields may repeat.
struct FoundPasswords {
  /// A shorter password could be part of an ordinary word by chance.
  private static let shortestInWord = 6
  /// A shorter password could be an ordinary word or number by chance.
  private static let shortestAsWord = 4
  /// Searching each field for more passwords would take too long.
  private static let countMax = 1000

  /// A YAML alias or a renamed field can have the same secret under a harmless name.
  private var wholeTexts: Set<[UInt8]> = []
  /// These are also masked within a longer text, such as `redis-cli -a PASSWORD`.
  private var parts: Set<[UInt8]>
  private var words: Set<ArraySlice<UInt8>> = []

  /// - Parameter known: secrets that count at any length.
  init(known: [[UInt8]] = []) { parts = Set(known) }

  var areTooMany: Bool { parts.count > Self.countMax }

  mutating func add(from secret: Document, on evidence: SecretEvidence) {
    guard let text = secret.bytes else {
      for field in secret.items ?? secret.members?.map(\.value) ?? [] { add(from: field, on: evidence) }
      return
    }
    if secret.meaning == .text, !text.isEmpty { wholeTexts.insert(text) }
    let isPassword = evidence == .name && (secret.meaning == .text || text.count >= Self.shortestInWord)
    for password in Secrets.passwords(in: text) + (isPassword ? [text[...]] : []) {
      if password.count >= Self.shortestInWord {
        parts.insert(Array(password))
      } else if password.count >= Self.shortestAsWord {
        words.insert(password)
      }
    }
  }

  func occur(in text: [UInt8]) -> Bool {
    if wholeTexts.contains(text) || text.withUnsafeBytes({ parts.contains(where: $0.contains(text:)) }) { return true }
    return !words.isEmpty && Secrets.words(in: text).contains(where: words.contains)
  }
}

extension Document {
  /// The same document with a mask in the place of some scalars.
  func maskingScalars(where isSecret: ([UInt8]) -> Bool) -> Document {
    if let items { return .list(items.map { $0.maskingScalars(where: isSecret) }) }
    if let members { return .map(members.map { Member($0.key, $0.value.maskingScalars(where: isSecret)) }) }
    return isSecret(bytes ?? []) ? .text(Secrets.mask.utf8) : self
  }
}
