import ShellCore
import DiskIO
import EmbeddedCluster
import EtcdAPI
import EtcdServer
import EtcdShell
import ServerProcess

extension LocalNodes {
  /// Starts nodes in this process, and restores data folders.
  static let embedded = LocalNodes { start, urls in
    switch start {
    case .cluster(let count, let folder): return try await .cluster(of: count, in: folder, listeningAt: urls)
    case .folder(let folder) where try EmbeddedCluster.isCluster(at: folder):
      return try await .cluster(of: nil, in: folder, listeningAt: urls)
    case .folder(let folder): return try await .single(.folder(folder), listeningAt: urls)
    case .empty: return try await .single(.inMemory, listeningAt: urls)
    case .copy(let snapshot): return try await .opened(try EtcdNode.boot(copying: snapshot), at: urls)
    }
  } restore: { restore in
    let restored = try restore.run(on: PosixDisk(keepingOwnerOf: restore.folder))
    return (restored.memberID, restored.clusterID)
  } hash: { file, revision in
    try HashKVResponse(ofFile: file, at: revision)
  } v2Content: { folder, logFolder in
    try V2Content(ofFolder: folder, logFolder: logFolder)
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
    var node = try await opened(booted, at: urls)
    node.notice = booted.brokenLogCopy.map {
      "cut off an incomplete write at the end of the log; \($0) is a copy from before"
    }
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
