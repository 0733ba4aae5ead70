import Synchronization

/// The reasons to hide a value, from the weakest to the strongest.
package enum SecretEvidence: Comparable, Sendable {
  case none
  /// The value looks generated, or mentions a credential.
  case appearance
  /// The name of a key or field is in a topic such as `/auth/`, which often has credentials.
  case topic
  /// The value contains a long run of random letters and digits, unlike a commit hash or a UUID.
  case token
  /// The value assigns or contains a credential.
  case content
  /// The name of a key or field suggests a credential.
  case name
  /// The user has put the value into a variable for a credential, such as `DB_PASSWORD`.
  case variable

  /// True if the evidence follows a value into the texts that are built from it. Appearance doesn't, because commit
  /// hashes and IDs have it too.
  package var isCarried: Bool { self > .appearance }
}

/// The value of a variable, with the facts that decide whether it stays hidden where it is used.
package struct TracedValue: Sendable, Equatable {
  /// The value, or no bytes if all the secrets in it are empty strings.
  package var bytes: [UInt8]
  private var knownEvidence: SecretEvidence
  private var examination: Examination?
  /// The keys that the value was read from. A later line may show that they hold secrets.
  package var sourceKeys: Set<[UInt8]>
  /// The key whose whole value this is; nil if the value was computed or has another source.
  package var copiedKey: [UInt8]?

  /// - Parameter examine: finds further evidence. It runs only if the evidence is needed, and only once.
  package init(
    _ bytes: [UInt8], evidence: SecretEvidence = .none, sourceKeys: Set<[UInt8]> = [], copiedKey: [UInt8]? = nil,
    examine: (@Sendable () -> SecretEvidence)? = nil
  ) {
    self.bytes = bytes
    knownEvidence = evidence
    examination = examine.map(Examination.init)
    self.sourceKeys = sourceKeys
    self.copiedKey = copiedKey
  }

  package var evidence: SecretEvidence { max(knownEvidence, examination?.evidence ?? .none) }

  package mutating func addEvidence(_ evidence: SecretEvidence) { knownEvidence = max(knownEvidence, evidence) }

  package var isSecret: Bool { evidence.isCarried && !bytes.isEmpty }

  /// Whether a text that was built from this value is secret. An exact copy is as hidden as the value, for any reason.
  package func isSecret(in text: some Collection<UInt8>) -> Bool {
    isSecret || (evidence != .none && !bytes.isEmpty && bytes.elementsEqual(text))
  }

  /// A part of the value, which is as secret as the whole. Nil if there is nothing to trace.
  package func part(_ part: [UInt8]) -> TracedValue? {
    guard !bytes.isEmpty, evidence != .none || !sourceKeys.isEmpty else { return nil }
    return TracedValue(part, evidence: evidence, sourceKeys: sourceKeys)
  }

  /// True if the value stands in the place of a secret, as when a CI system passes an unset password.
  package var isEmptySecret: Bool { evidence != .none && bytes.isEmpty }
}

private final class Examination: Sendable, Equatable {
  private let examine: @Sendable () -> SecretEvidence
  private let result = Mutex<SecretEvidence?>(nil)

  init(_ examine: @escaping @Sendable () -> SecretEvidence) { self.examine = examine }

  var evidence: SecretEvidence {
    result.withLock { result in
      let evidence = result ?? examine()
      result = evidence
      return evidence
    }
  }

  static func == (one: Examination, other: Examination) -> Bool { one === other }
}
