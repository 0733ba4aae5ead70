import EtcdAPI
import ShellFlags
import ShellInput
import ShellLanguage

/// Starts embedded nodes, and works with the files of stopped nodes. The executable injects these closures, because the
/// shell's modules don't depend on the server's.
public struct LocalNodes: Sendable {
  /// The initial data of an embedded node.
  public enum Start: Sendable {
    /// No data; kept in memory.
    case empty
    /// Like `empty`, but the node can become a cluster later, unless it listens for other clients.
    case growing
    /// A cluster of one in memory. It runs as a standalone node, which is faster, until a command needs the cluster.
    case deferredCluster
    /// The data in this directory, which is created if necessary.
    case directory(String)
    /// A copy of a backup, kept in memory or in a new directory. If `nodeCount` is set, it starts a cluster.
    case copy(of: BackupSource, directory: String?, nodeCount: Int? = nil)
    /// A cluster with this many nodes, and the data in the directory. Kept in memory if there is no directory.
    case cluster(nodeCount: Int, directory: String?)

    package var directory: String? {
      switch self {
      case .empty, .growing, .deferredCluster: nil
      case .directory(let directory): directory
      case .copy(_, let directory, _), .cluster(_, let directory): directory
      }
    }

    package var isCopy: Bool { if case .copy = self { true } else { false } }

    /// The size of a new cluster; nil for a single node.
    package var nodeCount: Int? {
      switch self {
      case .empty, .growing, .directory: nil
      case .deferredCluster: 1
      case .copy(_, _, let count): count
      case .cluster(let count, _): count
      }
    }
  }

  /// A running embedded node or cluster.
  public struct Node: Sendable {
    package var etcd: any Etcd
    /// Controls the nodes and the network of an embedded cluster; nil for a single node.
    public var lab: (any Lab)?
    /// Converts the node into a one-member cluster, to which ``etcd`` is then redirected. Nil if that is unsupported.
    /// Refuses if the data wouldn't fit in memory once the cluster has `finalCount` nodes.
    package var growIntoCluster: (@Sendable (_ finalCount: Int) async throws -> any Lab)?
    /// Reports the calls of other clients; nil if the node accepts none.
    public var monitor: CallMonitor?
    /// The user who wrote a revision, which only a replayed WAL can tell.
    public var writerOfRevision: @Sendable (Int64) -> String? = { _ in nil }
    /// A message for the user about how the node has started.
    public var notice: String?
    package var warnings: [Warning] = []
    /// True if the configuration file has settings that only a real server can use.
    package var hasFileOfRealServer = false
    /// Set if a port that nobody has asked for serves every user of the machine.
    package var privacyFailure: EtcdError?
    /// The TLS files that other clients need, by the name of etcdctl's flag.
    package var clientFiles: [String: String] = [:]
    /// Called after the setup script has succeeded, so that the node can report that it is ready.
    package var seedDidRun: @Sendable () -> Void = {}
    /// The addresses for other clients, if any.
    package var urls: [String]
    /// Disconnects other clients. Called before the node is closed.
    package var closePorts: @Sendable () async -> Void

    public init(_ etcd: any Etcd, urls: [String] = [], closePorts: @escaping @Sendable () async -> Void = {}) {
      self.etcd = etcd
      self.urls = urls
      self.closePorts = closePorts
    }
  }

  public typealias RestoredIdentity = (memberID: UInt64, clusterID: UInt64)

  /// The members in a snapshot. If `isOutdated`, a member that is listed as unstarted may have started since.
  public typealias MemberList = (members: [Member], isOutdated: Bool)

  package var serveFlags: @Sendable () -> [Flag] = { [] }
  package let boot: @Sendable (Start, EmbeddedOptions) async throws -> Node
  package let restore: @Sendable (SnapshotRestore) throws -> RestoredIdentity
  package let clusterID: @Sendable (SnapshotRestore) -> UInt64
  package let reusesIDs: @Sendable (SnapshotRestore) -> Bool
  package let directoryWithNewerWAL: @Sendable (_ file: String) -> String?
  package let members: @Sendable (_ snapshot: String) throws -> MemberList
  package let hash: @Sendable (_ file: String, _ revision: Int64) throws -> HashKVResponse
  package let v2Content: @Sendable (_ directory: String, _ walDirectory: String) throws -> V2Content

  /// The members in a database file; empty if it can't be read.
  package func storedMembers(in file: String) -> [Member] { (try? members(file).members) ?? [] }

  /// For sessions without embedded nodes.
  package static let none = LocalNodes { _, _ in
    throw ShellError("embedded nodes are not supported in this session")
  } restore: { _ in
    throw ShellError(
      "restoring a snapshot is not supported in this session")
  } clusterID: { _ in
    0
  } reusesIDs: { _ in
    false
  } members: { _ in
    throw ShellError("reading a snapshot's members is not supported in this session")
  } hash: { _, _ in
    throw ShellError("hashing a database file is not supported in this session")
  } v2Content: { _, _ in
    throw ShellError(
      "checking a data directory is not supported in this session")
  }

  /// - Parameters:
  ///   - boot: starts a node, and opens its ports for other clients.
  ///   - restore: restores a snapshot, and returns the new IDs of the member and the cluster.
  ///   - clusterID: tells which ID a restore would give the cluster.
  ///   - reusesIDs: tells whether a restore would give the cluster its old IDs.
  ///   - directoryWithNewerWAL: finds the data directory of a database file, if its WAL has later writes.
  ///   - members: lists the members in a snapshot.
  ///   - hash: hashes the keys in a backend file up to a revision; 0 for the newest.
  ///   - v2Content: finds what clients have written to etcd's v2 store.
  public init(
    boot: @escaping @Sendable (Start, EmbeddedOptions) async throws -> Node,
    restore: @escaping @Sendable (SnapshotRestore) throws -> RestoredIdentity,
    clusterID: @escaping @Sendable (SnapshotRestore) -> UInt64,
    reusesIDs: @escaping @Sendable (SnapshotRestore) -> Bool,
    directoryWithNewerWAL: @escaping @Sendable (_ file: String) -> String? = { _ in nil },
    members: @escaping @Sendable (_ snapshot: String) throws -> MemberList,
    hash: @escaping @Sendable (_ file: String, _ revision: Int64) throws -> HashKVResponse,
    v2Content: @escaping @Sendable (_ directory: String, _ walDirectory: String) throws -> V2Content
  ) {
    self.boot = boot
    self.restore = restore
    self.clusterID = clusterID
    self.reusesIDs = reusesIDs
    self.directoryWithNewerWAL = directoryWithNewerWAL
    self.members = members
    self.hash = hash
    self.v2Content = v2Content
  }
}
