import DiskIO
import EmbeddedCluster
import EtcdAPI
import EtcdServer
import EtcdShell
import ServerProcess
import ShellCore

extension LocalNodes {
  /// Starts nodes in this process, and restores data directories.
  static let embedded = LocalNodes { start, urls in
    switch start {
    case .cluster(let count, let folder): return try await .cluster(of: count, in: folder, listeningAt: urls)
    case .folder(let folder) where try EmbeddedCluster.isCluster(at: folder):
      return try await .cluster(of: nil, in: folder, listeningAt: urls)
    case .folder(let folder):
      try checkDepth(of: folder)
      return try await .single(.folder(folder), listeningAt: urls)
    case .empty: return try await .single(.inMemory, listeningAt: urls)
    case .copy(let source, let folder): return try await .copy(of: source, in: folder, listeningAt: urls)
    }
  } restore: { restore in
    let restored = try restore.run(on: PosixDisk(keepingOwnerOf: restore.folder))
    return (restored.memberID, restored.clusterID)
  } hash: { file, revision in
    try HashKVResponse(ofFile: file, at: revision)
  } v2Content: { folder, walDirectory in
    try V2Content(ofFolder: folder, walDirectory: walDirectory)
  }

  /// Refuses the directory `member` of a data directory. A new node in it would make the keys seem lost.
  private static func checkDepth(of folder: String) throws(EtcdError) {
    let names = (try? PosixDisk().list(folder)) ?? []
    guard names.contains("snap"), names.contains("wal"), !names.contains("member") else { return }
    let parent = PosixDisk.folder(of: folder.hasSuffix("/") ? String(folder.dropLast()) : folder)
    guard try FolderStorage.isInitialized(parent) else { return }
    throw EtcdError(
      .invalidArgument, "\(folder) is a subdirectory of a data directory", remedy: "use --data-dir \(parent)")
  }
}

extension LocalNodes.Node {
  fileprivate static func single(
    _ durability: NodeConfiguration.Durability, listeningAt urls: [String]
  ) async throws -> LocalNodes.Node {
    let urls = FreePorts().choose(for: urls)
    var configuration = NodeConfiguration.inMemory
    configuration.durability = durability
    if !urls.isEmpty {
      configuration.clientURLs = try ClientPorts.check(urls)
      configuration.publishesAttributes = true
    }
    let disk = if case .folder(let folder) = durability { PosixDisk(keepingOwnerOf: folder) } else { PosixDisk() }
    let booted = try EtcdNode.boot(configuration, in: NodeEnvironment(disk: disk))
    // It lasts as long as the process, whose end needn't wait for each key to be freed.
    if case .inMemory = durability { _ = Unmanaged.passRetained(booted) }
    var node = try await opened(booted, at: urls)
    node.notice = booted.brokenLogCopy.map {
      "removed an incomplete write from the end of the WAL; the original file is saved as \($0)"
    }
    return node
  }

  fileprivate static func copy(
    of source: BackupSource, in folder: String?, listeningAt urls: [String]
  ) async throws -> LocalNodes.Node {
    let backup: Backup
    do throws(EtcdError) {
      backup = try Backup(source.path, on: source.disk, salvages: source.salvages)
    } catch {
      throw source.explained(error)
    }
    var node: LocalNodes.Node
    if let folder {
      try backup.restore(into: folder, on: PosixDisk(keepingOwnerOf: folder))
      node = try await single(.folder(folder), listeningAt: urls)
    } else {
      node = try await opened(try EtcdNode.boot(copying: backup), at: urls)
    }
    if !backup.notes.isEmpty { node.notice = backup.notes.joined(separator: "\n") }
    return node
  }

  /// Opens ports for other clients, and closes the node if that fails.
  fileprivate static func opened(_ node: EtcdNode, at urls: [String]) async throws -> LocalNodes.Node {
    if urls.isEmpty { return LocalNodes.Node(node) }
    do {
      let ports = try await ClientPorts.open(at: urls, for: node)
      return LocalNodes.Node(node, urls: ports.urls) { await ports.close(within: .seconds(1)) }
    } catch {
      await node.close()
      throw error
    }
  }
}
