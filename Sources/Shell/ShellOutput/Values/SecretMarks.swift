import Essentials
import Keyspace
import ShellLanguage

/// Tracks which keys a session has written secrets to (marks), and which keys it has copied values between (links).
///
/// A copy is hidden even if its source is marked later. For example, after `cp KEY OLD` and `put KEY $DB_PASSWORD`,
/// the value of OLD is hidden too.
package struct SecretMarks: Sendable {
  package typealias Key = [UInt8]

  private struct Mark: Equatable {
    var evidence: SecretEvidence  // How strong the reason to hide the value is.
    /// The secrets within the value; empty if they are unknown, or if the entire value is a secret.
    var secrets: [TracedValue]
  }

  private struct Sources {
    var keys: Set<Key> = []
    /// The fingerprint of the value, if it was copied unchanged.
    var copyFingerprint: Int?
  }

  private var marks: [Key: Mark] = [:]
  private var keyLinks: [Key: Sources] = [:]
  /// For each key, the keys that its values were copied to.
  private var targets: InheritedMarks.Targets = [:]
  private var inherited = InheritedMarks()
  /// The keys to which an empty secret was written, as in `put KEY joe:$PASSWORD` without a password.
  private var emptySecretMarks: [Key: SecretEvidence] = [:]
  private var inheritedEmptySecrets = InheritedMarks()
  /// The values that were built from an empty secret, and so have nothing to hide.
  private var valuesWithEmptySecret: Set<Data> = []
  /// Links between whole prefixes, oldest first, for copies and moves with too many keys to link individually.
  private var prefixLinks: [(source: Key, target: Key, isCopy: Bool)] = []

  package init() {}

  package var linkCount: Int { keyLinks.count }

  package func sourceCount(of key: Key) -> Int { keyLinks[key]?.keys.count ?? 0 }

  // MARK: Recording

  /// Hides all values of the key from now on, including the old value that a write replaces.
  package mutating func mark(_ key: Key, on evidence: SecretEvidence, containing secrets: [TracedValue] = []) {
    var mark = Mark(evidence: evidence, secrets: secrets)
    // If the key was marked differently before, it is unknown which secrets a value has, so hide the whole value.
    if let earlier = marks[key], earlier != mark { mark = Mark(evidence: max(evidence, earlier.evidence), secrets: []) }
    if mark.evidence > self.evidence(at: key) { inherited.mark(key, on: mark.evidence, along: targets) }
    marks[key] = mark
  }

  /// Hides all values of the key except `value`, which was built from an empty secret.
  package mutating func mark(_ key: Key, on evidence: SecretEvidence, except value: Data) {
    valuesWithEmptySecret.insert(value)
    guard evidence > emptySecretMarks[key] ?? .none else { return }
    emptySecretMarks[key] = evidence
    inheritedEmptySecrets.mark(key, on: evidence, along: targets)
  }

  /// Hides the key that held `value`, and the keys from which that key had it as an unchanged copy.
  package mutating func mark(originalsOf value: Data, from key: Key) {
    let fingerprint = value.fingerprint()
    var pending = [key]
    while let key = pending.popLast() {
      guard evidence(at: key) < .name else { continue }
      mark(key, on: .name)
      if let sources = keyLinks[key], sources.copyFingerprint == fingerprint { pending += sources.keys }
    }
  }

  /// Records that the key's value came from the keys `sources`. `copy` is the new value, if it was copied unchanged.
  package mutating func link(_ key: Key, to sources: Set<Key>, copying copy: Data?) {
    let sources = sources.subtracting([key])
    keyLinks[key, default: Sources()].keys.formUnion(sources)
    for source in sources.flatMap(namesOverTime) where targets[source, default: []].insert(key).inserted {
      inherited.link(key, to: source, markedOn: evidence(at: source), along: targets)
      inheritedEmptySecrets.link(key, to: source, markedOn: emptySecretMarks[source] ?? .none, along: targets)
    }
    if let copy { keyLinks[key]?.copyFingerprint = copy.fingerprint() }
  }

  /// Records that every key with the prefix `target` came from the corresponding key with the prefix `source`.
  package mutating func link(prefix target: Key, to source: Key, isCopy: Bool) {
    prefixLinks.append((source, target, isCopy))
  }

  // MARK: Reading

  /// The evidence from the key's own mark.
  package func evidence(at key: some Collection<UInt8>) -> SecretEvidence {
    marks.isEmpty ? .none : marks[Array(key)]?.evidence ?? .none
  }

  /// The known secrets within the key's value. If a marked key has none, its entire value must be hidden.
  func secrets(at key: Key, withAtLeast minimum: SecretEvidence) -> [[UInt8]] {
    (marks[key]?.secrets ?? []).filter { $0.evidence >= minimum }.map(\.bytes)
  }

  /// The evidence from the keys that the value came from: their marks and, across a prefix link, also their names.
  func inheritedEvidence(for value: Data, at key: some Collection<UInt8>) -> SecretEvidence {
    if keyLinks.isEmpty, prefixLinks.isEmpty { return .none }
    let names = namesOverTime(of: Array(key))
    let fromMarks = names.map(inherited.evidence) + names.dropFirst().map { evidence(at: $0) }
    return fromMarks.reduce(evidenceFromFormerNames(for: value, at: key), max)
  }

  /// The evidence that the value had under the names from which it came across a prefix link.
  package func evidenceFromFormerNames(for value: Data, at key: some Collection<UInt8>) -> SecretEvidence {
    namesOverTime(of: Array(key)).dropFirst().map { Secrets.evidence(for: value, lostByRenaming: $0, to: key) }.max()
      ?? .none
  }

  /// If an empty secret was written to this key or its sources, their other values probably hold the real secret.
  /// Returns the evidence for that, or `.none` if `value` is itself one that was built from the empty secret.
  func evidenceFromEmptySecrets(for value: Data, at key: some Collection<UInt8>) -> SecretEvidence {
    if emptySecretMarks.isEmpty || valuesWithEmptySecret.contains(value) { return .none }
    return namesOverTime(of: Array(key)).map {
      max(emptySecretMarks[$0] ?? .none, inheritedEmptySecrets.evidence(at: $0))
    }
    .max() ?? .none
  }

  func isCopy(_ value: Data, at key: Key) -> Bool {
    if let fingerprint = keyLinks[key]?.copyFingerprint, fingerprint == value.fingerprint() { return true }
    return prefixLinks.contains { $0.isCopy && key.starts(with: $0.target) }
  }

  /// The key, followed by the names that it had before its prefixes were copied or moved.
  private func namesOverTime(of key: Key) -> [Key] {
    var names = [key]
    for (source, target, _) in prefixLinks.reversed() {  // Newest first, to follow a chain of moves backwards.
      let earlier = names.filter { $0.starts(with: target) }.map { source + $0.dropFirst(target.count) }
      names += earlier.filter { !names.contains($0) }
    }
    return names
  }
}
