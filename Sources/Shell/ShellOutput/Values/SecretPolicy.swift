import Essentials
import ShellLanguage

/// Decides which values previews and errors hide. `--show-secrets` and the session's marks override ``Secrets``.
///
/// In each method, `needed` is the minimum evidence for hiding a value. An empty value is never hidden.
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

  /// Returns which sides of a change to hide. If either side is a secret, both are hidden unless they are empty.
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

  /// The evidence from the session's earlier writes and copies, as opposed to the value's own name and content.
  package func markedEvidence(for value: Data, named name: some Collection<UInt8>) -> SecretEvidence {
    let inherited = max(marks.inheritedEvidence(for: value, at: name), marks.evidence(forReplaced: value, at: name))
    // Inherited evidence is capped at `.name`. Stronger evidence would change the output of `set` and `rm` in scripts.
    return max(marks.evidence(at: name), min(inherited, .name))
  }

  /// The changed fields of a hidden value, with secrets masked. Returns nil if the whole change must stay hidden.
  ///
  /// A deleted or copied document lists no fields, because it may have passwords that etch doesn't recognise.
  package func changedFields(from old: Data?, to new: Data?, named key: Data, on needed: SecretEvidence = .appearance)
    -> MaskedFields?
  {
    guard let new, !Secrets.isSecretName(key), !marks.isCopy(new, at: Array(key)),
      marks.inheritedEvidence(for: new, at: key) < needed, !isReplacedSecret(new, named: key, on: needed)
    else { return nil }
    var inserted = marks.secrets(at: Array(key), on: needed)
    if inserted.isEmpty, marks.evidence(at: key) >= needed { return nil }  // Marked, but no specific secrets are known.
    if let old {
      guard marks.inheritedEvidence(for: old, at: key) < needed else { return nil }
      // Pass on the empty secret, so that `MaskedFields` hides the old fields that may have held the real one.
      if isReplacedSecret(old, named: key, on: needed) { inserted.append([]) }
    }
    return MaskedFields(from: old, to: new, named: key, inserted: inserted)
  }

  private func isSecret(_ value: Data, named name: some Collection<UInt8>, on needed: SecretEvidence) -> Bool {
    if showsSecrets || value.isEmpty { return false }
    if marks.evidence(at: name) >= needed || marks.inheritedEvidence(for: value, at: name) >= needed { return true }
    if needed == .appearance { return Secrets.isSecret(value, named: name) }
    return Secrets.evidence(for: value, named: name) >= needed
  }

  /// True if a secret variable was empty when it was written to this key, and `value` may hold the real secret.
  private func isReplacedSecret(_ value: Data, named name: some Collection<UInt8>, on needed: SecretEvidence) -> Bool {
    !showsSecrets && !value.isEmpty && marks.evidence(forReplaced: value, at: name) >= needed
  }
}
