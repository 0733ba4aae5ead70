import Essentials

/// Decides what previews and errors hide. What the user has said comes before the rules of ``Secrets``.
package struct SecretPolicy: Sendable {
  /// The keys that have been written or compared with secret variables, and those variables' values if they are known.
  package typealias MarkedKeys = [[UInt8]: [[UInt8]]]

  private let showsSecrets: Bool
  private let markedKeys: MarkedKeys

  package init(showsSecrets: Bool = false, markedKeys: MarkedKeys = [:]) {
    self.showsSecrets = showsSecrets
    self.markedKeys = markedKeys
  }

  /// - Parameter evidence: the weakest reason that is enough.
  package func hides(_ value: Data, named name: some Collection<UInt8>, on evidence: Secrets.Evidence = .appearance)
    -> Bool
  {
    if showsSecrets { return false }
    if isMarked(name) { return true }
    return evidence == .appearance
      ? Secrets.isSecret(value, named: name) : Secrets.evidence(for: value, named: name) >= evidence
  }

  /// True if the name alone is a reason to hide the whole value.
  package func hidesValue(named name: some Collection<UInt8>) -> Bool {
    !showsSecrets && (isMarked(name) || Secrets.isSecretName(name))
  }

  /// What can still be shown of a hidden change; nil if nothing can.
  package func changedFields(from old: Data?, to new: Data?, named key: Data) -> MaskedFields? {
    let inserted = markedKeys[Array(key)]
    if Secrets.isSecretName(key) || inserted == [] { return nil }
    return MaskedFields(from: old, to: new, named: key, inserted: inserted ?? [])
  }

  package func isMarked(_ key: some Collection<UInt8>) -> Bool {
    !markedKeys.isEmpty && markedKeys[Array(key)] != nil
  }
}
