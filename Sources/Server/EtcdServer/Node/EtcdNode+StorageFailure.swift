import Logging
import DiskIO
import EtcdAPI

extension EtcdNode: StorageFailureSource {
  public var storageFailures: [StorageFailure] {
    if let failure = storageFailure(at: Self.endpoint) { [failure] } else { [] }
  }

  /// Why this node can't store data; nil if it can.
  public func storageFailure(at endpoint: String = EtcdNode.endpoint) -> StorageFailure? {
    if let error = duties.withLock({ $0.failure }) {
      var failure = StorageFailure(endpoint: endpoint, error: error, needsRestart: true)
      failure.isReadOnlySinceStart = duties.withLock { $0.isReadOnly }
      return failure
    }
    return directoryLoss.map { StorageFailure(endpoint: endpoint, error: $0, needsRestart: false) }
  }

  /// The error for writes if the data directory is gone. Writing to a deleted WAL would succeed, but lose the data.
  var directoryLoss: EtcdError? {
    // A server uses the result of the replicator's periodic check, because a hung disk would block the event loop.
    configuration.isEmbedded ? replicator?.storage.detectDirectoryLoss() : duties.withLock { $0.directoryLoss }
  }

  func record(directoryLoss loss: EtcdError?) {
    duties.withLock { $0.directoryLoss = loss }
    guard let loss else { return logger.info("the data directory is back; accepting writes again") }
    logger.error(
      "the member has lost its data directory; serving only reads",
      metadata: [
        "cause": "\(loss.cause ?? "")",
        "remedy": .string(StorageFailure.remedyForLostDirectory),
      ])
  }

  /// The error if the node was closed while its database file was missing and couldn't be written again; else nil.
  public var closingFailure: EtcdError? {
    if let failure = duties.withLock({ $0.failure }), failure.is(.lostDatabase) { failure } else { nil }
  }

  /// Sets ``closingFailure`` if the database file is still missing after the last attempt to write it.
  func recordMissingCheckpoint() {
    guard let storage = replicator?.storage, storage.isCheckpointMissing else { return }
    let reason = storage.lastCheckpoint.failure?.cause.map { ": \($0)" } ?? ""
    let failure = EtcdError.lostDatabase.explained(
      cause: "member/snap/db was deleted or moved, and could not be written again\(reason)",
      remedy: "move the file back. If it is gone and the node doesn't start, see `help recovery`")
    duties.withLock { duties in
      duties.failure = failure
      duties.isReadOnly = false  // Otherwise, this failure would be reported as `isReadOnlySinceStart`.
    }
  }

  /// Records a failure and ends the node. A sole voter that has lost its data directory keeps serving reads instead,
  /// because its memory may be the last copy of the data.
  func fail(with error: EtcdError) {
    duties.withLock { $0.failure = error }
    guard stateMachine.isSoleVoter, let loss = replicator?.storage.detectDirectoryLoss() else { return ended(error) }
    logger.error("the member must restart to accept writes", metadata: ["cause": "\(error.cause ?? error.message)"])
    record(directoryLoss: loss)
  }
}

// MARK: Starting on a full disk

extension EtcdNode {
  /// The free bytes needed to repair the WAL and accept some writes.
  private static let spaceForRestart = 4 << 20

  /// Lets clients read and back up the data of a member that couldn't write to its disk at the start.
  func serveReadOnly(because failure: EtcdError) {
    duties.withLock { duties in
      duties.failure = failure
      duties.isReadOnly = true
    }
    logger.error(
      "the disk is full; serving only reads",
      metadata: ["cause": "\(failure.cause ?? "")", "remedy": "\(failure.remedy ?? "")"])
    openToClients()
    if links != nil { endOnceDiskHasSpace() }  // A standalone embedded node has no supervisor to restart it.
  }

  /// Stops the server once the disk has space, so that its supervisor restarts it with a writable WAL.
  private func endOnceDiskHasSpace() {
    runtime.after(.seconds(1)) { [weak self] in
      guard let self, !stateMachine.isClosed else { return }
      runtime.run(on: .checkpoint) { [self] in
        guard diskHasSpace() else { return endOnceDiskHasSpace() }
        ended(
          EtcdError(
            .unavailable, "the member must restart to accept writes",
            cause: "the member started on a full disk, which now has free space", remedy: "start the member again"))
      }
    }
  }

  /// Tests for space by writing a file, because the number of free blocks ignores disk quotas.
  private func diskHasSpace() -> Bool {
    guard case .folder(let folder) = configuration.durability else { return false }
    let path = (configuration.walFolder ?? "\(folder)/member/wal") + "/space.tmp"
    defer { try? disk.remove(path) }
    do {
      let file = try disk.open(path, .create)
      try file.write([UInt8](repeating: 0, count: Self.spaceForRestart), at: 0)
      try file.sync()
      return true
    } catch {
      return false
    }
  }
}
