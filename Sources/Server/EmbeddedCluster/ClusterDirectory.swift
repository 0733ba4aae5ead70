import DiskIO
import EtcdAPI
import EtcdServer

/// The directory of an embedded cluster, with a data directory for each node:
///
///     demo/nodes              node-1 node-2 node-3          the nodes to start, one name per line
///     demo/added              1f8b3f7e5fcf86d node-b        the IDs and names from `member add`, one per line
///     demo/node-1/member/…    a standard etcd data directory
///
/// The `nodes` file is written before the first node starts, so that an interrupted bootstrap can be resumed.
struct ClusterDirectory: Sendable {
  let path: String
  let disk: any Disk

  private var nodesFile: String { "\(path)/nodes" }
  private var addedFile: String { "\(path)/added" }

  /// The names of the nodes; nil if there is no cluster here.
  func names() throws(EtcdError) -> [String]? {
    do throws(DiskError) {
      guard try disk.exists(nodesFile) else { return nil }
      let text = String(decoding: try disk.read(nodesFile, limit: .small), as: UTF8.self)
      let names = text.split(separator: "\n").map(String.init)
      return names.isEmpty ? nil : names
    } catch {
      throw EtcdError("cannot read the cluster's data directory", error)
    }
  }

  func setNames(_ names: [String]) throws(EtcdError) {
    do throws(DiskError) {
      try disk.createDirectory(path)
      try disk.replace(nodesFile, with: Array((names.joined(separator: "\n") + "\n").utf8))
    } catch {
      throw EtcdError(
        "cannot write to the cluster's data directory", error)
    }
  }

  /// The names given to `member add`, by member ID. They are stored here because the cluster learns a name only when
  /// the member starts. I/O errors are ignored, because `lab start` can also name a member.
  var addedNames: [UInt64: String] {
    get {
      let text = String(decoding: (try? disk.read(addedFile, limit: .small)) ?? [], as: UTF8.self)
      return text.split(separator: "\n").reduce(into: [:]) { names, line in
        let fields = line.split(separator: " ", maxSplits: 1)
        if fields.count == 2, let id = UInt64(fields[0], radix: 16) { names[id] = String(fields[1]) }
      }
    }
    nonmutating set {
      try? disk.replace(addedFile, with: newValue.flatMap { id, name in "\(memberText(id)) \(name)\n".utf8 })
    }
  }

  /// Whether the directory is the data directory of a standalone node, rather than a cluster's directory.
  func holdsSingleNode() throws(EtcdError) -> Bool {
    do throws(DiskError) { return try disk.exists("\(path)/member") } catch {
      throw EtcdError("cannot read the data directory", error)
    }
  }

  /// Whether a node has a WAL or a database. If only one of them is left, the node reports that when it starts.
  func holdsData(of name: String) throws(EtcdError) -> Bool {
    let directory = "\(path)/\(name)"
    if try FolderStorage.isInitialized(directory, on: disk) { return true }
    return (try? disk.exists(FolderStorage.checkpointPath(directory))) ?? true  // If unsure, assume that it has data.
  }

  /// Removes a member from the `nodes` file, and renames its data directory because its name may be used again.
  func remove(_ name: String) throws(EtcdError) {
    try setNames((try names() ?? []).filter { $0 != name })
    do throws(DiskError) {
      var number = 1
      while try disk.exists("\(path)/\(name).removed-\(number)") { number += 1 }
      try disk.rename("\(path)/\(name)", to: "\(path)/\(name).removed-\(number)")
      try disk.syncDirectory(path)
    } catch {
      throw EtcdError(
        "cannot rename the old data directory of \(name)", error)
    }
  }
}
