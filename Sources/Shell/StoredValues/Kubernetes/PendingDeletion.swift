import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// A Kubernetes object that is marked for deletion with a `deletionTimestamp`. Kubernetes sets this mark some revisions
/// before it deletes the key, and deletes the object again if a marked version is restored.
package struct PendingDeletion: Sendable {
  private static let namespaces = KeyRange(prefix: KubernetesClock.prefix + Data("namespaces/".utf8))

  package let key: Data
  private let time: String
  package var lastRevisionWithoutMark: Int64?

  /// Returns nil unless the value is a Kubernetes object with a `deletionTimestamp`.
  package init?(_ kv: KeyValue) {
    guard KubernetesObject.hasObjectPrefix(kv.value),
      let time = KubernetesObject(kv.value)?.document["metadata"]?["deletionTimestamp"]?.string
    else { return nil }
    key = kv.key
    self.time = time
  }

  /// Searches the key's history backwards to set ``lastRevisionWithoutMark``, unless that revision is compacted.
  package mutating func findLastRevisionWithoutMark(before kv: KeyValue, in history: any Etcd) async {
    var revision = kv.modRevision - 1
    while revision > 0, let earlier = try? await history.readablePair(key, at: revision) {
      if PendingDeletion(earlier) == nil {
        lastRevisionWithoutMark = revision
        return
      }
      revision = earlier.modRevision - 1
    }
  }

  package var text: String { "\(Quoting.name(key)) is marked for deletion, so Kubernetes will delete it again" }

  package var remedy: String {
    lastRevisionWithoutMark.map { "to keep it, recover revision \($0), the last without the mark" }
      ?? "to keep it, recover a version from before its deletionTimestamp, \(time)"
  }

  package var namespaceText: String { "\(text), with everything in it; \(remedy)" }

  /// The namespaces that are being deleted.
  package static func ofNamespaces(in etcd: any Etcd) async -> [PendingDeletion] {
    var deletions: [PendingDeletion] = []
    for kv in (try? await etcd.range(RangeRequest(namespaces) { _ in }).kvs) ?? [] {
      guard var deletion = PendingDeletion(kv) else { continue }
      await deletion.findLastRevisionWithoutMark(before: kv, in: etcd)
      deletions.append(deletion)
    }
    return deletions
  }
}
