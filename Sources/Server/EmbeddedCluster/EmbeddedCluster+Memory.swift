import EtcdAPI
import EtcdServer
import Platform

/// Divides the memory of the process among its nodes.
extension EmbeddedCluster.Configuration {
  /// One node's part of the memory.
  func memoryShare(among nodeCount: Int) -> Int {
    let memory = node.memoryBytes
    // Each further node has five threads, whose stacks of 8 MiB count in full against `ulimit`.
    let countsStacks = min(ResourceLimit.addressSpace.current, ResourceLimit.dataSize.current) < Int.max
    let stacks = countsStacks ? (nodeCount - 1) * (40 << 20) : 0
    // Without a directory, the memory also holds the WAL and the database file.
    let copiesPerNode = folder == nil ? 3 : 1
    // `memory` is three quarters of the heap. The estimate of the stacks is too rough to refuse the first few MiB.
    return max((memory - stacks / 4 * 3) / (nodeCount * copiesPerNode), min(memory, 8 << 20))
  }

  /// Throws unless each node of a cluster of `nodeCount` could hold the data of `source`.
  public func checkRoom(forDataOf source: EtcdNode, on nodeCount: Int) throws(EtcdError) {
    // Every node of a cluster has a directory, if only on a disk in memory.
    var member = node.embedded(in: folder ?? "/", clientURLs: [])
    member.memoryBytes = memoryShare(among: nodeCount)
    guard let (used, limit) = source.memoryExcess(under: member) else { return }
    throw EtcdError(
      .failedPrecondition, "the data is too large for an embedded cluster of \(nodeCount); nothing was changed",
      cause: "it takes \(used >> 20) MiB, and the memory available to etch leaves \(limit >> 20) MiB for each node",
      remedy: """
        give etch more memory, or delete keys and discard their history with `compaction REVISION --physical`, where \
        `status` shows the revision
        """)
  }
}
