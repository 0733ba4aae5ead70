import DiskIO
import EtcdAPI

extension EtcdNode: StorageFailureSource {
  public var storageFailures: [StorageFailure] { storageFailure(at: Self.endpoint).map { [$0] } ?? [] }

  /// Why this node can't store data; nil if it can.
  public func storageFailure(at endpoint: String = EtcdNode.endpoint) -> StorageFailure? {
    if let error = duties.withLock({ $0.failure }) {
      return StorageFailure(endpoint: endpoint, error: error, needsRestart: true)
    }
    return missingDataDirectory.map { StorageFailure(endpoint: endpoint, error: $0, needsRestart: false) }
  }

  /// Writes to a deleted WAL succeed, but are lost when the file is closed.
  var missingDataDirectory: EtcdError? {
    guard let directory = configuration.requiredDirectory, (try? disk.exists(directory)) == false else { return nil }
    return EtcdError(
      .failedPrecondition, "the node has lost its data directory", cause: "\(directory) was deleted or moved",
      remedy: "the keys are still in memory; save them before you exit", run: ["snapshot save rescued.db"])
  }
}
