import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import StoredValues

/// Finds the recovered Kubernetes objects that the garbage collector will delete, because their owners are gone.
struct OwnerCheck {
  private struct Owner: Hashable {
    let uid: String
    let kind: String
    let name: String
    let group: String

    init(_ reference: Document) {
      uid = reference["uid"]?.string ?? ""
      kind = reference["kind"]?.string ?? ""
      name = reference["name"]?.string ?? ""
      group = String((reference["apiVersion"]?.string ?? "").prefix { $0 != "/" })
    }
  }

  /// Limits the lookups of owners, because each one reads the names of all objects of a kind.
  private static let lookupsMax = 50

  /// The key of one written object for each distinct list of owners.
  private var dependents: [[Owner]: Data] = [:]
  private var writtenUIDs: Set<String> = []

  mutating func add(_ step: ChangeSet.Step) {
    for change in step.changes {
      guard let value = change.new?.value, KubernetesObject.hasObjectPrefix(value),
        let metadata = KubernetesObject(value)?.document["metadata"]
      else { continue }
      writtenUIDs.insert(metadata["uid"]?.string ?? "")
      let owners = (metadata["ownerReferences"]?.items ?? []).map(Owner.init)
      if !owners.isEmpty { dependents[owners] = change.key }
    }
  }

  func report(for invocation: Invocation) async {
    let suspects = dependents.filter { writtenUIDs.isDisjoint(with: $0.key.map(\.uid)) }  // Skips restored owners.
    for (owners, key) in suspects.sorted(by: { $0.value.lexicographicallyPrecedes($1.value) }).prefix(Self.lookupsMax) {
      guard (try? await Self.areMissing(owners, of: key, in: invocation.etcd)) == true else { continue }
      let owner = "\(owners[0].kind) \(owners[0].name)".escapingControls
      invocation.session.note(
        Warning(
          "Kubernetes will delete \(Quoting.name(key)) again, because its owner, the \(owner), is gone",
          remedy: "recover the owner first, and then this object", repetition: .once))
    }
  }

  /// True if none of the owners exists. False if the key isn't under the storage prefix of an API server.
  private static func areMissing(_ owners: [Owner], of key: Data, in etcd: any Etcd) async throws -> Bool {
    // The storage prefix is the parent directory that contains the kube-system namespace.
    let systemNamespace = Data("namespaces/kube-system".utf8)
    let candidates = key.indices.filter { key[$0] == DirectoryPath.separator }.map {
      Data(key[...$0]) + systemNamespace
    }
    guard let root = try await etcd.pairs(of: candidates).values.first?.key.dropLast(systemNamespace.count) else {
      return false
    }
    for owner in owners {
      // Drop the last letter to get a prefix of the plural directory name (policy, policies). Nodes are in "minions".
      let stem = owner.kind == "Node" ? "minions" : String(owner.kind.lowercased().dropLast())
      let ending = Data("/\(owner.name)".utf8)
      for directory in [stem, "\(owner.group)/"] {  // Custom resources are stored under their API group.
        var scan = KeyScan(KeyRange(prefix: root + Data(directory.utf8)), on: etcd, keysOnly: true)
        while let page = try await scan.next() {
          for kv in try await etcd.pairs(of: page.map(\.key).filter { $0.suffix(ending.count) == ending }).values {
            // If the UID is unreadable, as in an encrypted object, assume that this is the owner.
            let uid = KubernetesObject(kv.value)?.document["metadata"]?["uid"]?.string
            if uid == nil || uid == owner.uid { return false }
          }
        }
      }
    }
    return true
  }
}
