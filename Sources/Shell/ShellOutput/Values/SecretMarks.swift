import Essentials
import Keyspace
import ShellLanguage

/// What a session has learned about keys by carrying values to them.
///
/// The links to sources are followed only when a value is about to be shown. So a copy is also hidden if a later line
/// shows its source to be secret, as `put KEY $DB_PASSWORD` does after `cp KEY OLD`.
package struct SecretMarks: Sendable {
  package typealias Key = [UInt8]

  private struct Mark: Equatable {
    var evidence: SecretEvidence
    /// The secrets within the value; empty if they are unknown, or if the whole value is one.
    var secrets: [TracedValue]
  }

  private struct Origin {
    var keys: Set<Key> = []
    /// The fingerprint of the value, if that arrived unchanged.
    var copy: Int?
  }

  private struct Emptying {
    var evidence = SecretEvidence.none
    /// The values that were built from the empty secret, and so have nothing to hide.
    var values: Set<Data> = []
  }

  private var marks: [Key: Mark] = [:]
  private var origins: [Key: Origin] = [:]
  private var emptyings: [Key: Emptying] = [:]
  /// The transfers that had too many keys to link each one, oldest first.
  private var prefixes: [(source: Key, target: Key, isCopy: Bool)] = []

  package init() {}

  package var linkCount: Int { origins.count }

  package func sourceCount(of key: Key) -> Int { origins[key]?.keys.count ?? 0 }

  // MARK: Recording

  /// Hides all values of the key from now on, including the one that a write replaces.
  package mutating func mark(_ key: Key, on evidence: SecretEvidence, containing secrets: [TracedValue] = []) {
    var mark = Mark(evidence: evidence, secrets: secrets)
    // After different secrets, it is unknown which of them the value has.
    if let earlier = marks[key], earlier != mark { mark = Mark(evidence: max(evidence, earlier.evidence), secrets: []) }
    marks[key] = mark
  }

  /// Hides the values of the key, except for this one, which has an empty secret in the place of a real one.
  package mutating func mark(_ key: Key, on evidence: SecretEvidence, except value: Data) {
    var emptying = emptyings.removeValue(forKey: key) ?? Emptying()
    emptying.evidence = max(emptying.evidence, evidence)
    emptying.values.insert(value)
    emptyings[key] = emptying
  }

  /// - Parameter copy: the key's new value, if that is a source's value unchanged.
  package mutating func link(_ key: Key, to sources: Set<Key>, copying copy: Data?) {
    origins[key, default: Origin()].keys.formUnion(sources.subtracting([key]))
    if let copy { origins[key]?.copy = copy.fingerprint() }
  }

  /// Takes every key with the target prefix for one that came from the source prefix.
  package mutating func link(prefix target: Key, to source: Key, isCopy: Bool) {
    prefixes.append((source, target, isCopy))
  }

  // MARK: Reading

  /// The evidence from the key's own mark.
  package func evidence(at key: some Collection<UInt8>) -> SecretEvidence {
    marks.isEmpty ? .none : marks[Array(key)]?.evidence ?? .none
  }

  /// The secrets for which the key's own mark hides it; empty if it must be hidden as a whole.
  func secrets(at key: Key, on needed: SecretEvidence) -> [[UInt8]] {
    (marks[key]?.secrets ?? []).filter { $0.evidence >= needed }.map(\.bytes)
  }

  /// The evidence from the marks and names of the keys that the value came from.
  func inheritedEvidence(for value: Data, at key: some Collection<UInt8>) -> SecretEvidence {
    if origins.isEmpty, prefixes.isEmpty { return .none }
    let (sources, formerNames) = ancestors(of: Array(key))
    let fromNames = formerNames.map { Secrets.evidence(for: value, lostByRenaming: $0, to: key) }
    return (sources.map { evidence(at: $0) } + fromNames).max() ?? .none
  }

  /// The evidence from an empty secret that has replaced the value, in this key or in one that the value came from.
  func evidence(forReplaced value: Data, at key: some Collection<UInt8>) -> SecretEvidence {
    if emptyings.isEmpty { return .none }
    let found = ([Array(key)] + ancestors(of: Array(key)).keys).compactMap { emptyings[$0] }
    return found.contains { $0.values.contains(value) } ? .none : found.map(\.evidence).max() ?? .none
  }

  func isCopy(_ value: Data, at key: Key) -> Bool {
    if let copy = origins[key]?.copy, copy == value.fingerprint() { return true }
    return prefixes.contains { $0.isCopy && key.starts(with: $0.target) }
  }

  /// All other keys that the key's values came from, and those of them that are known only by their prefix.
  private func ancestors(of key: Key) -> (keys: Set<Key>, byPrefix: [Key]) {
    var keys: Set<Key> = []
    func addWithSources(_ names: [Key]) {
      var pending = names
      while let name = pending.popLast() {
        if keys.insert(name).inserted { pending += origins[name]?.keys ?? [] }
      }
    }
    addWithSources([key])
    var byPrefix: [Key] = []
    for (source, target, _) in prefixes.reversed() {
      let names = keys.filter { $0.starts(with: target) }.map { source + $0.dropFirst(target.count) }
      byPrefix += names
      addWithSources(names)
    }
    return (keys.subtracting([key]), byPrefix)
  }
}
