import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import StoredValues

/// The keys of Kubernetes. One wrong value there breaks the API server's list of all objects of that kind.
enum Registry {
  static func contains(_ key: Data) -> Bool { key.starts(with: KubernetesClock.prefix) }

  /// The harm that a value would do at this key; nil if none is known.
  ///
  /// - Parameter neighbours: other keys of the same resource, if some were read.
  static func harm(of value: Data, at key: Data, beside neighbours: [KeyValue] = []) -> String? {
    guard contains(key), EncryptedValue(value) == nil else { return nil }
    let kinds = neighbours.compactMap { EncryptedValue($0.value) == nil ? KubernetesObject($0.value)?.kind : "" }
    // Other programs keep a /registry too.
    if kinds.isEmpty, !neighbours.isEmpty { return nil }
    let name = Quoting.quoted(key)
    let failure = "so the API server would fail to list objects of this resource"
    guard let object = KubernetesObject(value) else {
      return "the new value of \(name) is not a valid Kubernetes object, \(failure)"
    }
    if let usual = kinds.first(where: { !$0.isEmpty }), !kinds.contains(object.kind) {
      return "the new value of \(name) has the kind \(object.kind), not \(usual), \(failure)"
    }
    guard let path = object.path, !key.reversed().starts(with: "/\(path)".utf8.reversed()) else { return nil }
    return
      """
      the key \(name) does not match its object's name, \(path); if you later delete this key, the API server \
      will stop listing the real \(path)
      """
  }
}

extension Invocation {
  /// Asks for confirmation before writing a value that would harm a Kubernetes cluster.
  func confirmHarmless(_ value: Data, at key: Data, otherwise state: String) async throws {
    guard Registry.contains(key), asks, let harm = await harm(of: value, at: key) else { return }
    try await confirm(Question("\(harm); write it anyway?"), otherwise: state)
  }

  func harm(of value: Data, at key: Data) async -> String? {
    var directory = key[...]
    var neighbours: [KeyValue] = []
    // The namespace may have no other object of this kind.
    for _ in 0..<(KubernetesObject(value)?.path?.contains("/") == true ? 2 : 1) where neighbours.isEmpty {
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
