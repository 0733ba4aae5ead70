import DiskIO
import EtcdAPI
import EtcdServer
import Synchronization

/// Several real nodes in this process, on a network whose faults can be controlled. Clients use it as an `Etcd`, and
/// the fault lab as a `Lab`.
///
///     shell --put-----------> node-2, which leads ==> node-1 … node-5
///           --lab partition ------------------------^
///
/// The nodes share one disk and have a directory each. The disk is real, or simulated in this object's memory.
public final class EmbeddedCluster: Sendable {
  public struct Configuration: Sendable {
    /// The number of nodes in a new cluster, named `node-1` and so on. An existing cluster keeps its nodes.
    public var nodeCount: Int
    /// The members of a new cluster. If set, they replace the numbered nodes of `nodeCount`.
    public var initialMembers: [InitialMember]?
    /// The cluster's directory, or nil for a cluster in memory.
    public var folder: String?
    /// The settings that all nodes share.
    public var node = NodeConfiguration()
    /// Fills the data directory of each node of a new cluster from a snapshot; nil to start empty.
    public var restore: Restore?
    /// Returns the URLs at which a node listens for clients in other processes, given the node's zero-based number.
    public var listenURLs: @Sendable (Int) throws(EtcdError) -> [String] = { _ in [] }
    /// Starts serving a node at its listen URLs. Required if `listenURLs` returns any.
    public var openPorts: @Sendable (EtcdNode, [String]) async throws(EtcdError) -> ClusterPorts = {
      _, urls throws(EtcdError) in
      throw EtcdError(
        .unimplemented, "cannot listen on \(urls.joined(separator: ", "))")
    }

    public init(nodeCount: Int, folder: String? = nil) {
      self.nodeCount = nodeCount
      self.folder = folder
    }
  }

  public typealias Restore =
    @Sendable (_ name: String, _ members: [InitialMember], _ folder: String, any Disk) throws(EtcdError) -> Void

  let configuration: Configuration
  let folder: ClusterDirectory
  /// The clock and threads for the network between the nodes. Each node has its own runtime.
  let runtime: any NodeRuntime
  let registry: ClusterRegistry
  let network: LabNetwork

  private init(_ configuration: Configuration, _ folder: ClusterDirectory, _ names: [String]) {
    self.configuration = configuration
    self.folder = folder
    let runtime = SystemRuntime()
    let registry = ClusterRegistry(names: names, in: folder, runtime: runtime)
    self.runtime = runtime
    self.registry = registry
    network = LabNetwork(runtime: runtime) { messages in
      registry.observe(messages)
    } membersChanged: {
      runtime.run(on: .reads) { registry.refresh() }
    }
  }

  /// Whether a directory holds a cluster.
  public static func isCluster(at folder: String) throws(EtcdError) -> Bool {
    try ClusterDirectory(path: folder, disk: PosixDisk()).names() != nil
  }

  /// A member of a new cluster, counted from 1.
  public static func member(numbered number: Int) -> InitialMember { InitialMember(named: "node-\(number)") }

  /// Creates a cluster, or starts the nodes of the one in the directory.
  public static func boot(_ configuration: Configuration) async throws(EtcdError) -> EmbeddedCluster {
    var configuration = configuration
    let folder =
      configuration.folder.map { ClusterDirectory(path: $0, disk: PosixDisk(keepingOwnerOf: $0)) }
      ?? ClusterDirectory(path: "/cluster", disk: MemoryDisk())
    let existingNames = try folder.names()
    let isNew = existingNames == nil
    if isNew, try folder.holdsSingleNode() {
      let copy = (folder.path.hasSuffix("/") ? String(folder.path.dropLast()) : folder.path) + "-cluster"
      throw EtcdError(
        .failedPrecondition, "\(folder.path) is the data directory of a single node, not of a cluster",
        remedy: "omit --nodes, or copy the keys into a new cluster",
        run: [
          .system("etch --nodes \(String(configuration.nodeCount)) --from-snapshot \(folder.path) --data-dir \(copy)")
        ])
    }
    let members =
      existingNames?.map(InitialMember.init(named:)) ?? configuration.initialMembers
      ?? (1...configuration.nodeCount).map(member(numbered:))
    let names = members.map(\.name)
    // Refuse invalid settings before creating anything.
    for number in names.indices { _ = try configuration.listenURLs(number) }
    // Take the closure out of the configuration, so that the data it captures is freed after the restore.
    if let restore = configuration.restore.take() {
      guard isNew else {
        throw EtcdError(
          .invalidArgument, "\(folder.path) already contains a cluster",
          remedy: "omit --from-snapshot to start that cluster, or specify another --data-dir")
      }
      for name in names { try restore(name, members, "\(folder.path)/\(name)", folder.disk) }
    }
    if isNew { try folder.setNames(names) }
    let cluster = EmbeddedCluster(configuration, folder, names)
    do throws(EtcdError) {
      for member in members { try await cluster.launch(member.name, .together(members), peerURLs: member.peerURLs) }
    } catch {
      await cluster.close()
      throw error
    }
    // Wait only if the cluster is new. An existing cluster may lack a quorum, which must not delay the start.
    if isNew, !cluster.urls.isEmpty { await cluster.waitUntilURLsArePublished() }
    return cluster
  }

  /// Waits until all members have published their client URLs, so that clients can discover them in the member list.
  private func waitUntilURLsArePublished() async {
    let deadline = runtime.now + Self.defaultTimeout
    for process in registry.read({ $0.slots.compactMap(\.process) }) {
      // If a node fails instead, the first command reports why.
      try? await process.calls.wait(until: deadline) { complete in process.node.whenReady { complete(.success(())) } }
    }
  }

  /// The number of nodes, running or not.
  public var nodeCount: Int { registry.read { $0.slots.count } }

  /// The URLs at which other processes reach the nodes.
  public var urls: [String] { registry.read { state in state.slots.flatMap { $0.process?.urls ?? [] } } }

  /// Starts the node in a slot.
  func launch(_ name: String, _ bootstrap: ClusterBootstrap, peerURLs: [String]? = nil) async throws(EtcdError) {
    guard let number = registry.read({ $0[name]?.number }) else { return }
    let urls = try configuration.listenURLs(number)
    var node = configuration.node.embedded(in: "\(folder.path)/\(name)", clientURLs: urls)
    node.name = name
    node.peerURLs = peerURLs ?? InitialMember(named: name).peerURLs
    // `embedded` keeps the default URL if `urls` is empty. Override it: a member without ports must advertise none.
    node.clientURLs = urls
    node.publishesAttributes = true
    node.bootstrap = bootstrap
    node.memoryBytes = configuration.memoryShare(among: nodeCount)
    // The running nodes may have started with a larger share, when there were fewer.
    for process in registry.read({ $0.slots.compactMap(\.process) }) { process.node.setMemoryBytes(node.memoryBytes) }
    let process = try await NodeProcess(
      node, on: folder.disk, network, runtime, openPorts: configuration.openPorts
    ) { [weak self] error in
      self?.nodeDidStop(name, error)
    }
    registry.change { state in
      guard let index = state.slots.firstIndex(where: { $0.name == name }) else { return }
      state.slots[index].process = process
      state.slots[index].memberID = process.node.memberID
      state.slots[index].isPaused = false
      state.slots[index].failure = nil
    }
    registry.refresh()
  }

  public func close() async {
    registry.close()
    // Remove injected disk delays, which would slow down the shutdown.
    network.setFaults { $0.syncDelays = [:] }
    let processes = registry.read { $0.slots.map(\.name) }.compactMap { name in
      registry.takeNode(name).map { (name, $0) }
    }
    await withTaskGroup { group in
      for (name, process) in processes {
        group.addTask { [self] in
          // A paused node must be resumed before it can shut down.
          process.resume()
          _ = await stop(process, named: name, othersKeepRunning: false)
        }
      }
    }
  }
}

extension EmbeddedCluster: StorageFailureSource {
  public var storageFailures: [StorageFailure] {
    registry.read(\.slots).compactMap { $0.process?.node.storageFailure(at: $0.name) ?? $0.failure }
  }
}

extension InitialMember {
  /// A member with a placeholder peer URL. Embedded nodes never connect to it, but the member ID is derived from it.
  init(named name: String) { self.init(name: name, peerURLs: ["http://\(name):2380"]) }
}

extension EtcdError {
  static let closed = EtcdError(.unavailable, "the cluster is closed")
}
