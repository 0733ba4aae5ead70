import Essentials
import GoText
import ShellLanguage
import StoredValues

/// Describes a value in one line, for a user who has not asked to see it.
package enum ValuePreview {
  package static let hidden = "(hidden: may be a secret)"
  /// The number of characters that are shown.
  package static let length = 64

  /// - Parameter name: the full key, or the name of a variable.
  package static func text(of value: Data, named name: some Collection<UInt8>, under policy: SecretPolicy) -> String {
    let isSecret = policy.hides(value, named: name)
    if isSecret {
      // Hide everything if the session put a secret into the key, the name is secret, or the value is encrypted.
      let isMarked = policy.markedEvidence(for: value, named: name) != .none
      if isMarked || Secrets.isSecretName(name) || EncryptedValue(value) != nil { return hidden }
    }
    if value.isEmpty { return "(empty)" }
    let size = sizeText(Int64(value.count))
    if value.count > Secrets.sizeLimit { return "(\(size))" }
    if let object = KubernetesObject(value) {
      return isSecret ? hidden : "(Kubernetes \(Quoting.shown(Array(object.kind.utf8))), \(size))"
    }
    guard !value.contains(0), var text = String(validating: value, as: UTF8.self) else { return "(binary, \(size))" }
    if isSecret {
      guard let masked = Secrets.maskingFields(in: value, named: name) else { return hidden }  // JSON only.
      text = masked
    }
    let line = text.split(whereSeparator: \.isWhitespace).joined(separator: " ").unicodeScalars
    let start = line.prefix(length)
    return Quoting.shown(Array(String(start).utf8)) + (start.endIndex < line.endIndex ? "…" : "")
  }
}
