import Keyspace
import BoltFile
import DiskIO
import Essentials
import EtcdAPI
import ShellCore
import StoredValues

// What a restore needs to know about a snapshot.
extension SnapshotFile {
  /// Bytes that are equal for copies of one file, and differ between snapshots.
  func fingerprint() throws -> [UInt8] {
    let file = try disk.open(path, .read)
    defer { file.close() }
    let size = try file.size()
    let endsWithDigest = size % Self.sectorSize == Self.digestSize
    if endsWithDigest { return try file.read(Self.digestSize, at: size - Self.digestSize) }
    let checksum = try BoltReader(file).checksum { _, _, _ in try Task.checkCancellation() }
    return Array(String(checksum).utf8)
  }

  /// The revision at which a server starts with this file: that of the newest record or of the last compaction.
  func revision() throws -> Int64 {
    let file = try disk.open(path, .read)
    defer { file.close() }
    let reader = try BoltReader(file)
    var latest: Int64 = 1
    func include(_ revision: UnsafeRawBufferPointer) throws {
      try Task.checkCancellation()
      if revision.count >= 8 { latest = max(latest, Int64(bigEndian: revision.loadUnaligned(as: Int64.self))) }
    }
    try reader.forEach(in: "key") { key, _ in try include(key) }
    try reader.forEach(in: "meta") { key, value in
      if key.elementsEqual("finishedCompactRev".utf8) { try include(value) }
    }
    return latest
  }

  /// The auth revision, which increases with each change to users and roles.
  func authRevision() throws -> Int64 {
    let file = try disk.open(path, .read)
    defer { file.close() }
    var revision: Int64 = 1
    try BoltReader(file).forEach(in: "auth") { key, value in
      guard key.elementsEqual("authRevision".utf8), value.count == 8 else { return }
      revision = max(revision, Int64(bigEndian: value.loadUnaligned(as: Int64.self)))
    }
    return revision
  }

  /// The alarms that were active when the snapshot was saved.
  func alarms() throws -> Set<AlarmType> {
    let file = try disk.open(path, .read)
    defer { file.close() }
    var alarms: Set<AlarmType> = []
    try BoltReader(file).forEach(in: "alarm") { key, _ in
      alarms.insert(try AlarmMember(serializedBytes: Array(key)).alarm)
    }
    return alarms
  }

  struct KubernetesContents {
    /// The namespaces that are marked for deletion, which Kubernetes would delete again after a restore.
    var deletions: [PendingDeletion]
  }

  /// Scans the snapshot's Kubernetes data. Returns nil if there is no `kube-system` namespace. The prefix `/registry/`
  /// is not a reliable sign of Kubernetes: it can be changed, and service registries use it too.
  func kubernetesContents() throws -> KubernetesContents? {
    let file = try disk.open(path, .read)
    defer { file.close() }
    let systemNamespace = Data("/namespaces/kube-system".utf8)
    var hasSystemNamespace = false
    var deletions: [Data: PendingDeletion] = [:]
    var unmarkedKeys: Set<Data> = []
    try BoltReader(file).forEach(in: "key") { _, value in
      try Task.checkCancellation()
      let kv = try KeyValue(serializedBytes: Array(value))
      if kv.key.suffix(systemNamespace.count) == systemNamespace { hasSystemNamespace = true }
      let parentName = kv.key.split(separator: DirectoryPath.separator).dropLast().last
      guard parentName == Data("namespaces".utf8) else { return }
      // Records are in revision order. A version that isn't marked for deletion cancels the mark of an earlier version.
      guard var deletion = PendingDeletion(kv) else {
        deletions[kv.key] = nil
        unmarkedKeys.insert(kv.key)
        return
      }
      if unmarkedKeys.contains(kv.key) { deletion.lastRevisionWithoutMark = kv.modRevision - 1 }
      deletions[kv.key] = deletions[kv.key] ?? deletion  // Keep the first marked version.
    }
    guard hasSystemNamespace else { return nil }
    return KubernetesContents(deletions: deletions.values.sorted { $0.key.lexicographicallyPrecedes($1.key) })
  }
}
