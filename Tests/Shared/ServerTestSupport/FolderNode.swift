import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import TestSupport

@testable import EtcdServer

/// Boots, writes and reads a node that keeps its data in a folder.
enum FolderNode {
  static let folder = "/data"

  /// Boots a node with small limits, so that a few hundred puts fill segments and need checkpoints.
  static func boot(
    on disk: any Disk, _ folder: String = folder, checkpointLogSize: Int = 8000, segmentSize: Int = 16 << 10,
    runtime: any NodeRuntime = SystemRuntime(), retention: FileRetention = FileRetention()
  ) throws -> EtcdNode {
    let configuration = NodeConfiguration(.folder(folder))
    let (storage, recovered) = try FolderStorage.open(
      folder, on: disk, runtime: runtime, identity: configuration.identity, retention: retention,
      checkpointLogSize: checkpointLogSize,
      segmentSize: segmentSize)
    return try EtcdNode.boot(
      configuration, on: storage, recovered: recovered, in: NodeEnvironment(runtime: runtime, seed: 1))
  }

  static func put(_ key: String, _ value: String, on node: EtcdNode) async throws(EtcdError) {
    _ = try await node.put(PutRequest(key, value))
  }

  static func all(on node: EtcdNode) async throws -> [String: String] {
    let pairs = try await node.range(RangeRequest("\0", "\0")).kvs
    return Dictionary(
      uniqueKeysWithValues: pairs.map {
        (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
      })
  }
}
