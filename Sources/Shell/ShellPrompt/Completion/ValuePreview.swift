import Essentials
import GoText
import ShellLanguage
import StoredValues

/// Describes a value in one line for the completion menu.
///
/// The user has not asked to see the value, and may be sharing the screen, so anything doubtful is hidden.
enum ValuePreview {
  static let hidden = "(hidden: may be a secret)"
  /// Larger values would take too long to check for credentials.
  private static let sizeLimit = 32 * 1024

  /// - Parameter name: the full key, or the name of a variable.
  static func text(of value: Data, named name: [UInt8]) -> String {
    if CredentialPatterns.matches(name: name) || EncryptedValue(value) != nil { return hidden }
    if value.isEmpty { return "(empty)" }
    let size = sizeText(Int64(value.count))
    if value.count > sizeLimit { return "(\(size))" }
    if let object = KubernetesObject(value) {
      return object.kind == "Secret" ? hidden : "(Kubernetes \(Quoting.shown(Array(object.kind.utf8))), \(size))"
    }
    guard !value.contains(0), let text = String(validating: value, as: UTF8.self) else { return "(binary, \(size))" }
    if CredentialPatterns.matches(value: text) { return hidden }
    return Quoting.shown(Array(text.split(whereSeparator: \.isWhitespace).joined(separator: " ").utf8))
  }
}
