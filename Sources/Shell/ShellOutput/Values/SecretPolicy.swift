import Essentials
import ShellLanguage

/// Decides what previews and errors hide. What the user has said comes before the rules of ``Secrets``.
///
/// The parameter `needed` is the weakest evidence that is enough. An empty value is never hidden.
package struct SecretPolicy: Sendable {
  private let showsSecrets: Bool
  private let marks: SecretMarks

  package init(showsSecrets: Bool = false, marks: SecretMarks = SecretMarks()) {
    self.showsSecrets = showsSecrets
    self.marks = marks
  }

  package func hides(_ value: Data, named name: some Collection<UInt8>, on needed: SecretEvidence = .appearance)
    -> Bool
  {
    isSecret(value, named: name, on: needed) || isReplacedSecret(value, named: name, on: needed)
  }

  /// If one side of a change is a secret, the other probably is too, unless it is empty or has an empty secret.
  package func hiddenSides(from old: Data?, to new: Data?, named key: Data, on needed: SecretEvidence = .appearance)
    -> (old: Bool, new: Bool)
  {
    let hasSecret = [old, new].contains { isSecret($0 ?? Data(), named: key, on: needed) }
    func isHidden(_ value: Data?) -> Bool {
      guard let value, !value.isEmpty else { return false }
      return hasSecret || isReplacedSecret(value, named: key, on: needed)
    }
    return (isHidden(old), isHidden(new))
  }

  /// True if the name alone is a reason to hide the whole value.
  package func hidesValue(named name: some Collection<UInt8>) -> Bool {
    !showsSecrets && (marks.evidence(at: name) != .none || Secrets.isSecretName(name))
  }

  /// What the session knows about a value beyond its name and content.
  package func markedEvidence(for value: Data, named name: some Collection<UInt8>) -> SecretEvidence {
    let inherited = max(marks.inheritedEvidence(for: value, at: name), marks.evidence(forReplaced: value, at: name))
    // Only a variable itself changes the output of `set` and `rm`, which scripts read.
    return max(marks.evidence(at: name), min(inherited, .name))
  }

  /// What can still be shown of a hidden change; nil if nothing can.
  ///
  /// A document may have passwords that etch doesn't recognise, so one that is only deleted or copied lists no fields.
  package func changedFields(from old: Data?, to new: Data?, named key: Data, on needed: SecretEvidence = .appearance)
    -> MaskedFields?
  {
    guard let new, !Secrets.isSecretName(key), !marks.isCopy(new, at: Array(key)),
      marks.inheritedEvidence(for: new, at: key) < needed, !isReplacedSecret(new, named: key, on: needed)
    else { return nil }
    var inserted = marks.secrets(at: Array(key), on: needed)
    if inserted.isEmpty, marks.evidence(at: key) >= needed { return nil }
    if let old {
      guard marks.inheritedEvidence(for: old, at: key) < needed else { return nil }
      if isReplacedSecret(old, named: key, on: needed) { inserted.append([]) }
    }
    return MaskedFields(from: old, to: new, named: key, inserted: inserted)
  }

  private func isSecret(_ value: Data, named name: some Collection<UInt8>, on needed: SecretEvidence) -> Bool {
    if showsSecrets || value.isEmpty { return false }
    if marks.evidence(at: name) >= needed || marks.inheritedEvidence(for: value, at: name) >= needed { return true }
    return needed == .appearance
      ? Secrets.isSecret(value, named: name) : Secrets.evidence(for: value, named: name) >= needed
  }

  private func isReplacedSecret(_ value: Data, named name: some Collection<UInt8>, on needed: SecretEvidence) -> Bool {
    !showsSecrets && !value.isEmpty && marks.evidence(forReplaced: value, at: name) >= needed
  }
}
