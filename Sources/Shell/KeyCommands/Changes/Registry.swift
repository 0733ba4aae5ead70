import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import StoredValues

/// Checks writes to Kubernetes' keys, where one invalid value stops the API server from listing that kind of object.
enum Registry {
  private static let prefix = Array(KubernetesClock.prefix)

  /// True for a key under Kubernetes' prefix. It compares raw bytes for speed, because it runs for every put.
  static func contains(_ key: Data) -> Bool { key.withUnsafeBytes { $0.starts(with: prefix) } }

  /// The harm that a value would do at this key; nil if none is known.
  ///
  /// - Parameter neighbours: other keys of the same resource, if some were read.
  static func harm(of value: Data, at key: Data, beside neighbours: [KeyValue] = []) -> String? {
    guard contains(key), EncryptedValue(value) == nil else { return nil }
    // An encrypted neighbour counts as a Kubernetes object. Its kind is unknown, so it gets an empty string.
    let kinds = neighbours.compactMap { EncryptedValue($0.value) == nil ? KubernetesObject($0.value)?.kind : "" }
    // If no neighbour is a Kubernetes object, assume that this /registry belongs to another program.
    if kinds.isEmpty, !neighbours.isEmpty { return nil }
    let name = Quoting.quoted(key)
    let failure = "so the API server would fail to list objects of this resource"
    guard let object = KubernetesObject(value) else {
      return "the new value of \(name) is not a valid Kubernetes object, \(failure)"
    }
    if let usual = kinds.first(where: { !$0.isEmpty }), !kinds.contains(object.kind) {
      return "the new value of \(name) has the kind \(object.kind), not \(usual), \(failure)"
    }
    guard let path = object.path else { return nil }  // NAME or NAMESPACE/NAME.
    let keyEndsWithPath = key.reversed().starts(with: "/\(path)".utf8.reversed())
    if keyEndsWithPath { return nil }
    return """
      the key \(name) does not match its object's name, \(path); if you later delete this key, the API server \
      will stop listing the real \(path)
      """
  }
}

extension Invocation {
  /// Asks for confirmation before writing a value that would harm a Kubernetes cluster.
  func confirmIfHarmful(_ value: Data, at key: Data, otherwise state: String) async throws {
    guard Registry.contains(key), asksForConfirmation, let harm = await harm(of: value, at: key) else { return }
    try await confirm(Question("\(harm); write it anyway?"), otherwise: state)
  }

  /// Warns if a step writes a Kubernetes object that is marked for deletion, unless the old value was marked too.
  ///
  /// - Parameter history: the store that the values were read from, if any.
  func warnOfDeletionMarks(in step: ChangeSet.Step, from history: (any Etcd)?) async throws(ShellError) {
    for change in step.changes {
      guard let kv = change.new, var deletion = PendingDeletion(kv), change.old.flatMap(PendingDeletion.init) == nil
      else { continue }
      if let history { await deletion.findLastRevisionWithoutMark(before: kv, in: history) }
      let warning = Warning(deletion.text, remedy: deletion.remedy, repetition: .once)
      // Outside Kubernetes' prefix, print only a note, because the object may be just a copy.
      if Registry.contains(kv.key) { try session.warn(warning) } else { session.note(warning) }
    }
  }

  /// Warns if Kubernetes would delete the object that this put restores, as with `put KEY < FILE`.
  func warnIfKubernetesWouldDelete(in put: PutRequest) async throws(ShellError) {
    guard KubernetesObject.hasObjectPrefix(put.value) else { return }
    let kv = KeyValue(put.key, put.value, lease: put.lease)
    let step = ChangeSet.Step(changes: [KeyChange(key: put.key, new: kv)])
    var owners = OwnerCheck()
    owners.add(step)
    await owners.report(for: self)
    guard PendingDeletion(kv) != nil else { return }
    // Warn only if the put recreates the object, not if it updates an existing one.
    guard (try? await etcd.pairs(of: [put.key], at: 0))?.isEmpty == true else { return }
    try await warnOfDeletionMarks(in: step, from: nil)
  }

  /// Like ``Registry/harm(of:at:beside:)``, but first reads a few neighbouring keys to compare the value with.
  func harm(of value: Data, at key: Data) async -> String? {
    var directory = key[...]
    var neighbours: [KeyValue] = []
    // A namespace may have no other object of this kind, so the parent directory is searched too.
    let isNamespaced = KubernetesObject(value)?.path?.contains("/") ?? false
    let levels = isNamespaced ? 2 : 1
    for _ in 0..<levels where neighbours.isEmpty {
      guard let slash = directory.dropLast().lastIndex(of: DirectoryPath.separator) else { break }
      directory = directory[...slash]
      let request = RangeRequest(KeyRange(prefix: Data(directory))) {
        $0.limit = 3
        $0.serializable = true
      }
      neighbours = (try? await etcd.range(request).kvs) ?? []
    }
    return Registry.harm(of: value, at: key, beside: neighbours)
  }
}
