import Essentials
import EtcdAPI
import ShellCore
import StoredValues

/// Counts the values that Kubernetes has encrypted, by provider and key, and the Secrets that it has not.
struct EncryptionTally {
  private static let secretsName = Array("/secrets/".utf8)

  /// The directory of the Secrets that are not encrypted.
  private var secretsDirectory = Data()

  private var counts: [String: Int] = [:]
  private var plainSecretCount = 0

  mutating func add(_ kv: KeyValue) {
    if let encrypted = EncryptedValue(kv.value) {
      counts[encrypted.description, default: 0] += 1
    } else if KubernetesObject.hasObjectPrefix(kv.value),
      kv.key.withUnsafeBytes({ $0.contains(text: Self.secretsName) }),  // A fast test before `firstRange`.
      let segment = kv.key.firstRange(of: Self.secretsName),
      KubernetesObject(kv.value)?.kind == "Secret"
    {
      secretsDirectory = kv.key[..<segment.upperBound]
      plainSecretCount += 1
    }
  }

  /// Prints the counts to standard error; nothing if there were no encrypted values and no Secrets.
  func report(for invocation: Invocation) {
    for (description, count) in counts.sorted(by: { $0.key < $1.key }) {
      invocation.console.writeErrorLine("\(description): \(count)")
    }
    let fact = "Secrets that are not encrypted: \(plainSecretCount)"
    // The prompt repeats this only if the number has changed, as it does while the Secrets are being encrypted.
    guard plainSecretCount > 0, !invocation.personTypesAndReads || invocation.session.recordLesson(about: fact) else {
      return
    }
    invocation.console.writeErrorLine("\(fact); to list them:")
    let command = invocation.suggestion("grep -l '^kind: Secret$'", keys: [secretsDirectory])
    invocation.console.writeErrorLine("  " + invocation.session.formatted(command))
  }
}
