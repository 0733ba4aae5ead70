import Documents
import ShellLanguage

/// The passwords in the secret fields of a document, which its other fields may repeat.
struct FoundPasswords {
  /// The minimum length of a password that is matched as a substring. Shorter ones would match by chance.
  private static let minimumSubstringLength = 6
  private static let minimumWordLength = 4  // Shorter passwords match only an entire field.
  /// The maximum number of substrings for which it is fast enough to search every field.
  private static let countMax = 1000

  /// Secrets that match an entire field. A YAML alias or a renamed field can repeat one under a harmless name.
  private var wholeTexts: Set<[UInt8]> = []
  /// Passwords that match anywhere in a field, as in `redis-cli -a PASSWORD`.
  private var substrings: Set<[UInt8]>
  /// Short passwords, which match only a whole word.
  private var words: Set<ArraySlice<UInt8>> = []

  /// - Parameter known: secrets that are matched as substrings, however short they are.
  init(known: [[UInt8]] = []) { substrings = Set(known) }

  var areTooMany: Bool { substrings.count > Self.countMax }

  /// Collects the passwords in a secret field, at any depth. `evidence` is the reason why the field counts as secret.
  mutating func add(from secret: Document, on evidence: SecretEvidence) {
    guard let text = secret.bytes else {
      for field in secret.items ?? secret.members?.map(\.value) ?? [] { add(from: field, on: evidence) }
      return
    }
    if secret.meaning == .text, !text.isEmpty { wholeTexts.insert(text) }
    // If the field's name suggests a credential, its value is a password, unless it is a short non-string like `true`.
    let isPassword = evidence == .name && (secret.meaning == .text || text.count >= Self.minimumSubstringLength)
    for password in Secrets.passwords(in: text) + (isPassword ? [text[...]] : []) {
      if password.count >= Self.minimumSubstringLength {
        substrings.insert(Array(password))
      } else if password.count >= Self.minimumWordLength {
        words.insert(password)
      }
    }
  }

  func occur(in text: [UInt8]) -> Bool {
    if wholeTexts.contains(text) || text.withUnsafeBytes({ substrings.contains(where: $0.contains(text:)) }) {
      return true
    }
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
