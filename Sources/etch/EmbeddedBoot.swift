import DiskIO
import EmbeddedCluster
import EtcdAPI
import EtcdServer
import Recovery
import ServerProcess
import ShellCore
import ShellInput

/// Starts the nodes of a session. All of them get their addresses and settings from ``EmbeddedPorts``.
struct EmbeddedBoot {
  private let ports: EmbeddedPorts

  init(_ options: EmbeddedOptions, for start: LocalNodes.Start) throws {
    let hasCluster = try start.directory.map(EmbeddedCluster.isCluster) ?? false
    ports = try EmbeddedPorts(
      options, isCluster: hasCluster || start.nodeCount != nil, hasPrivateData: start.directory != nil || start.isCopy)
  }

  func start(_ start: LocalNodes.Start) async throws -> LocalNodes.Node {
    do {
      var node = try await boot(start)
      node.monitor = ports.monitor
      node.privacyFailure = ports.privacyFailure
      node.clientFiles = ports.clientFiles
      node.warnings = ports.warnings.map { Warning($0) }
      if let note = ports.note { node.warnings.append(Warning(note).asNote) }
      node.hasFileOfRealServer = ports.hasFileOfRealServer
      node.seedDidRun = { ports.seedDidRun() }
      node.closePorts = { [close = node.closePorts] in
        await close()
        ports.removeTemporaryFiles()
      }
      return node
    } catch {
      ports.removeTemporaryFiles()
      if case .copy = start { throw error }  // The advice below doesn't fit a directory that is a copy's destination.
      // If the user tried to open a data directory that is in use, suggest other ways to reach its keys.
      guard let error = error as? EtcdError, error.code == .failedPrecondition else { throw error }
      throw start.directory.map(error.explainingDirectoryInUse) ?? error
    }
  }

  private func boot(_ start: LocalNodes.Start) async throws -> LocalNodes.Node {
    switch start {
    case .cluster(let count, let folder): return try await startCluster(of: count, in: folder)
    case .directory(let folder) where try EmbeddedCluster.isCluster(at: folder):
      return try await startCluster(of: nil, in: folder)
    case .directory(let folder):
      try Self.rejectMemberSubdirectory(folder)
      return try await startSingleNode(in: folder)
    case .empty: return try await startSingleNode(in: nil)
    // A node can later grow into a cluster only if it has no client URLs, because connections can't be moved there.
    case .growing:
      guard try ports.urlsOfSingleNode().isEmpty else { return try await startSingleNode(in: nil) }
      return try startGrowingNode(ports.nodeConfiguration.embedded(in: nil, clientURLs: []))
    case .deferredCluster:
      guard try ports.urls(ofNode: 0).isEmpty else { return try await startCluster(of: 1, in: nil) }
      let member = EmbeddedCluster.member(numbered: 1)
      var configuration = ports.nodeConfiguration.embedded(in: nil, clientURLs: [])
      configuration.name = member.name
      configuration.peerURLs = member.peerURLs
      configuration.clientURLs = []
      return try startGrowingNode(configuration, named: member.name)
    case .copy(let source, let folder, let count):
      if let options = source.replay { return try await replay(options, onto: source, in: folder, nodeCount: count) }
      if !source.salvages { try Self.rejectOutdatedDatabase(source.path) }
      let backup: Backup
      do throws(EtcdError) {
        backup = try Backup(source.path, on: source.disk, salvages: source.salvages)
      } catch {
        throw source.explained(error)
      }
      return try await startCopy(of: backup, in: folder, nodeCount: count)
    }
  }

  private func startCopy(of backup: Backup, in folder: String?, nodeCount: Int?) async throws -> LocalNodes.Node {
    // A node of a cluster in memory keeps its database file there too.
    let copyCount = folder == nil ? 2 * (nodeCount ?? 0) : nodeCount ?? 1
    try backup.checkRoom(forCopies: copyCount)
    var node =
      if nodeCount == nil {
        try await startSingleNode(in: folder, copying: backup)
      } else {
        try await startCluster(of: nodeCount, in: folder, copying: backup)
      }
    if !backup.notes.isEmpty { node.notice = backup.notes.joined(separator: "\n") }
    return node
  }

  /// Replays a WAL, on top of a backup if there is one, and starts nodes with the recovered data.
  private func replay(
    _ options: ReplayOptions, onto source: BackupSource, in folder: String?, nodeCount: Int?
  ) async throws -> LocalNodes.Node {
    var recovery = try PointInTimeRecovery(replaying: options.directory, until: options.lastRevision)
    if options.hasBackup { try recovery.loadBackup(source.path, on: source.disk) }
    let (data, writers) = try recovery.run()
    var node = try await startCopy(of: data, in: folder, nodeCount: nodeCount)
    node.writerOfRevision = writers.writer
    return node
  }

  private func startSingleNode(in folder: String?, copying backup: Backup? = nil) async throws -> LocalNodes.Node {
    let urls = try ports.urlsOfSingleNode()
    let configuration = ports.nodeConfiguration.embedded(in: folder, clientURLs: urls)
    let booted: EtcdNode
    if let folder {
      try backup?.restore(into: folder, on: PosixDisk(keepingOwnerOf: folder), as: configuration)
      booted = try EtcdNode.boot(configuration, in: NodeEnvironment(disk: PosixDisk(keepingOwnerOf: folder)))
    } else if let backup {
      booted = try EtcdNode.boot(configuration, copying: backup)
    } else {
      booted = try EtcdNode.boot(configuration)
      keepUntilExit(booted)
    }
    var node = try await serve(booted, at: urls)
    node.notice = booted.brokenLogCopy.map {
      "removed an incomplete write from the end of the WAL; the removed part is saved in \($0)"
    }
    if booted.storageFailure() != nil { node.notice = "the disk is full, so the node serves only reads" }
    return node
  }

  /// Starts a standalone in-memory node that can later become the first member of a cluster.
  private func startGrowingNode(_ configuration: NodeConfiguration, named name: String? = nil) throws -> LocalNodes.Node
  {
    let growing = GrowingNode(try EtcdNode.boot(configuration), named: name)
    keepUntilExit(growing)
    var node = LocalNodes.Node(growing)
    node.growIntoCluster = { finalCount in
      try await growing.grow { standalone in
        var configuration = clusterConfiguration(of: 1, in: nil, copying: try Backup(of: standalone))
        try configuration.checkRoom(forDataOf: standalone, on: finalCount)
        configuration.initialMembers = [standalone.initialMember]
        return try await EmbeddedCluster.boot(configuration)
      }
    }
    return node
  }

  /// Deliberately leaks an in-memory node, so that the process can exit without freeing every key first.
  private func keepUntilExit(_ node: AnyObject) { _ = Unmanaged.passRetained(node) }

  /// Opens ports for other clients, and closes the node if that fails.
  private func serve(_ node: EtcdNode, at urls: [String]) async throws -> LocalNodes.Node {
    if urls.isEmpty { return LocalNodes.Node(node) }
    do {
      let open = try await ports.open(at: urls, for: node)
      return LocalNodes.Node(node, urls: open.urls) { await open.close(within: .seconds(1)) }
    } catch {
      await node.close()
      throw error
    }
  }

  /// - Parameter count: the size of a new cluster; nil if the directory already contains one.
  private func startCluster(of count: Int?, in folder: String?, copying backup: Backup? = nil) async throws
    -> LocalNodes.Node
  {
    let cluster = try await EmbeddedCluster.boot(clusterConfiguration(of: count ?? 1, in: folder, copying: backup))
    var node = LocalNodes.Node(cluster, urls: cluster.urls)
    node.lab = cluster
    if let count, let folder, count != cluster.nodeCount {
      node.notice = "\(folder) already contains a cluster of \(cluster.nodeCount) nodes; --nodes \(count) is ignored"
    }
    return node
  }

  private func clusterConfiguration(of count: Int, in folder: String?, copying backup: Backup?)
    -> EmbeddedCluster.Configuration
  {
    var configuration = EmbeddedCluster.Configuration(nodeCount: count, folder: folder)
    configuration.node = ports.nodeConfiguration
    // Keep only one WAL file (which nil stands for) in memory, where old files can't be used for recovery.
    if folder == nil { configuration.node.retention.walCount = nil }
    if let backup {
      configuration.restore = { name, members, folder, disk throws(EtcdError) in
        var member = ports.nodeConfiguration
        member.name = name
        try backup.restore(into: folder, on: disk, as: member, of: members)
      }
    }
    configuration.listenURLs = ports.urls(ofNode:)
    configuration.openPorts = { node, urls throws(EtcdError) in
      let open = try await ports.open(at: urls, for: node)
      return ClusterPorts(urls: open.urls, setReading: open.setReading) { await open.close(within: $0) }
    }
    return configuration
  }

  private static func rejectOutdatedDatabase(_ file: String) throws(EtcdError) {
    guard let directory = Backup.directoryWithNewerWAL(than: PosixDisk.resolvingSymlinks(file)) else { return }
    throw EtcdError(
      .invalidArgument, "\(file) lacks the latest writes", cause: "the WAL in \(directory) has newer entries",
      remedy: "specify \(directory) instead; to read the file alone, copy it out of the data directory first")
  }

  /// Throws if the path is the `member` subdirectory of a data directory, where a node would start without the keys.
  private static func rejectMemberSubdirectory(_ folder: String) throws(EtcdError) {
    let names = (try? PosixDisk().list(folder)) ?? []
    guard names.contains("snap"), names.contains("wal"), !names.contains("member") else { return }
    let parent = PosixDisk.folder(of: folder.hasSuffix("/") ? String(folder.dropLast()) : folder)
    guard try FolderStorage.isInitialized(parent) else { return }
    throw EtcdError(
      .invalidArgument, "\(folder) is a subdirectory of a data directory", remedy: "use --data-dir \(parent)")
  }
}

extension EtcdError {
  /// Says how to reach the keys, if another process is using the data directory.
  fileprivate func explainingDirectoryInUse(_ folder: String) -> EtcdError {
    // The nodes of a cluster have a subdirectory each.
    let candidates = [folder] + ((try? PosixDisk().list(folder)) ?? []).map { "\(folder)/\($0)" }
    let directoriesInUse = candidates.compactMap { path in
      DataDirectoryUser(of: path).map { (path: path, urls: $0.clientURLs) }
    }
    guard let path = directoriesInUse.first?.path else { return self }
    let endpoints = directoriesInUse.flatMap(\.urls).joined(separator: ",")
    if endpoints.isEmpty {
      return explained(
        remedy: "if that process accepts clients, connect to it with --endpoints; otherwise open a copy of its keys",
        run: [.system("etch --from-snapshot \(path)")])
    }
    return explained(
      remedy: "open a copy with `--from-snapshot \(path)`, or connect to that process",
      run: [.system("etch --endpoints \(endpoints)")])
  }
}
