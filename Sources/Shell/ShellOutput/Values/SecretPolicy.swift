import Essentials
import ShellLanguage

/// Decides which values are hidden in previews and errors: those that ``Secrets`` suspects, those of keys to which the
/// session has written a secret (`marks`), and copies of them. With `--show-secrets`, nothing is hidden.
///
/// In each method, `minimum` is the weakest evidence that hides a value. An empty value is never hidden.
package struct SecretPolicy: Sendable {
  private let showsSecrets: Bool
  private let marks: SecretMarks

  package init(showsSecrets: Bool = false, marks: SecretMarks = SecretMarks()) {
    self.showsSecrets = showsSecrets
    self.marks = marks
  }

  package func hides(_ value: Data, named name: some Collection<UInt8>, on minimum: SecretEvidence = .appearance)
    -> Bool
  {
    isSecret(value, named: name, on: minimum) || mayHoldOldSecret(value, named: name, on: minimum)
  }

  package func hidesInError(_ value: Data, named key: Data) -> Bool {
    hides(value, named: key, on: Secrets.isPlainCommitHash(value, named: key) ? .topic : .appearance)
  }

  /// The form in an error of a value that isn't hidden there. A commit hash can't be told from a token of the same
  /// form, so it appears by its first seven digits, as in git.
  package func abbreviatedInError(_ value: Data, named key: Data) -> Data {
    !showsSecrets && Secrets.isPlainCommitHash(value, named: key) ? value.trimmed.prefix(7) + "...".utf8 : value
  }

  /// Returns which sides of a change to hide. If either side is a secret, both are hidden unless they are empty.
  package func hiddenSides(from old: Data?, to new: Data?, named key: Data, on minimum: SecretEvidence = .appearance)
    -> (old: Bool, new: Bool)
  {
    let hasSecret = [old, new].contains { isSecret($0 ?? Data(), named: key, on: minimum) }
    func isHidden(_ value: Data?) -> Bool {
      guard let value, !value.isEmpty else { return false }
      return hasSecret || mayHoldOldSecret(value, named: key, on: minimum)
    }
    return (isHidden(old), isHidden(new))
  }

  /// True if the name alone is a reason to hide the whole value.
  package func hidesValue(named name: some Collection<UInt8>) -> Bool {
    !showsSecrets && (marks.evidence(at: name) != .none || Secrets.isSecretName(name))
  }

  /// The evidence from the session's earlier writes and copies, as opposed to the value's own name and content.
  package func markedEvidence(for value: Data, named name: some Collection<UInt8>) -> SecretEvidence {
    max(
      marks.evidence(at: name), marks.inheritedEvidence(for: value, at: name),
      marks.evidenceFromEmptySecrets(for: value, at: name))
  }

  /// The changed fields of a hidden value, with secrets masked. Returns nil if the whole change must stay hidden.
  ///
  /// A deleted or copied document may have passwords that etch doesn't recognise. So it lists no fields, except that a
  /// copy over another document lists the names of those that differ.
  package func changedFields(from old: Data?, to new: Data?, named key: Data, on minimum: SecretEvidence = .appearance)
    -> MaskedFields?
  {
    // Give up if the key's name is secret, or the new value came from a secret or may be an old secret.
    guard let new, !Secrets.isSecretName(key), marks.inheritedEvidence(for: new, at: key) < minimum,
      !mayHoldOldSecret(new, named: key, on: minimum)
    else { return nil }
    let isCopy = marks.isCopy(new, at: Array(key))
    if isCopy, old == nil { return nil }
    var inserted = marks.secrets(at: Array(key), withAtLeast: minimum)  // Secrets that came from variables.
    if inserted.isEmpty, marks.evidence(at: key) >= minimum { return nil }  // The whole value is marked.
    if let old {
      guard marks.inheritedEvidence(for: old, at: key) < minimum else { return nil }
      // Pass on the empty secret, so that `MaskedFields` hides the old fields that may have held the real one.
      if mayHoldOldSecret(old, named: key, on: minimum) { inserted.append([]) }
    }
    let fields = MaskedFields(from: old, to: new, named: key, inserted: inserted)
    return isCopy ? fields?.withoutValues : fields
  }

  private func isSecret(_ value: Data, named name: some Collection<UInt8>, on minimum: SecretEvidence) -> Bool {
    if showsSecrets || value.isEmpty { return false }
    if marks.evidence(at: name) >= minimum || marks.inheritedEvidence(for: value, at: name) >= minimum { return true }
    if minimum == .appearance { return Secrets.isSecret(value, named: name) }  // Also hides oversized values.
    return Secrets.evidence(for: value, named: name) >= minimum
  }

  /// True if a secret variable was empty when it was written to this key, and `value` may hold the real secret.
  private func mayHoldOldSecret(_ value: Data, named name: some Collection<UInt8>, on minimum: SecretEvidence) -> Bool {
    !showsSecrets && !value.isEmpty && marks.evidenceFromEmptySecrets(for: value, at: name) >= minimum
  }
}
