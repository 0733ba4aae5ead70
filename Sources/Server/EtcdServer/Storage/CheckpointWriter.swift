import BoltFile
import DiskIO
import EtcdAPI
import Logging
import Platform
import Synchronization

/// Writes checkpoints to `member/snap` in the background.
///
///     db.tmp --rename--> db        never replaces a newer checkpoint
///     TERM-INDEX.snap              for etcd: the last log entry in the checkpoint
///
/// Each checkpoint also needs a snapshot record in the WAL. The caller appends it after calling ``takeWritten()``.
final class CheckpointWriter: Sendable {
  struct Written {
    /// The file's size in bytes; nil if the file was dropped because a newer checkpoint exists.
    var size: Int?
    var marker: SnapshotMarker
    /// The time to write and sync the database file, without the rename and the `.snap` file.
    var fileTime: Duration
    var totalTime: Duration
  }

  private static let tempName = "db.tmp"

  private let folder: String
  private let disk: GuardedDisk
  private let runtime: any NodeRuntime
  private let logger: Logger
  private let metrics: NodeMetrics
  private let outcome: Mutex<LastCheckpoint>
  /// The last log entry in the checkpoint that `db` holds; 0 if there is no such file.
  private let placed: Mutex<UInt64>
  private let jobs: Mutex<Jobs>

  private struct Jobs {
    var runningCount = 0
    /// The newest finished checkpoint, until ``takeWritten()`` returns it.
    var written: SnapshotMarker?
    /// The last log entry in the newest checkpoint that the log has a record of.
    var recordedIndex: UInt64
    /// The last log entry that isn't wanted as history. It may be deleted once `recordedIndex` has reached it.
    var expendableIndex: UInt64 = 0
  }

  /// - Parameters:
  ///   - index: the last log entry in the existing checkpoint; 0 if there is none.
  ///   - recordedIndex: the last log entry in the newest checkpoint that the log has a record of.
  ///   - size: the existing checkpoint's size in bytes.
  init(
    folder: String, disk: GuardedDisk, runtime: any NodeRuntime, logger: Logger, metrics: NodeMetrics, index: UInt64,
    recordedIndex: UInt64, size: Int
  ) {
    self.folder = folder
    self.disk = disk
    self.runtime = runtime
    self.logger = logger
    self.metrics = metrics
    placed = Mutex(index)
    jobs = Mutex(Jobs(recordedIndex: recordedIndex))
    outcome = Mutex(LastCheckpoint(size: size))
  }

  var last: LastCheckpoint { outcome.withLock { $0 } }
  var placedIndex: UInt64 { placed.withLock { $0 } }
  var isWriting: Bool { jobs.withLock { $0.runningCount > 0 } }
  /// The index of the newest checkpoint that the log has a record of. Recovery needs only later entries.
  var recordedIndex: UInt64 { jobs.withLock { $0.recordedIndex } }
  /// The last log entry that is needed neither for recovery nor as history.
  var releasableIndex: UInt64 { jobs.withLock { min($0.expendableIndex, $0.recordedIndex) } }

  /// Whether `db` is in place, and holds all entries before `index`.
  func holdsEntries(before index: UInt64) -> Bool { placed.withLock { index <= $0 + 1 && disk.isCheckpointInPlace } }

  func allowRelease(upTo index: UInt64) { jobs.withLock { $0.expendableIndex = max($0.expendableIndex, index) } }

  /// Writes a checkpoint in the background, and calls `then` with the error, if any.
  /// - Parameter isTimed: whether only the routine timer triggered it. If so, success is logged at debug level.
  func begin(
    _ checkpoint: Checkpoint, isTimed: Bool = false, then: @escaping @Sendable (EtcdError?) -> Void = { _ in }
  ) {
    jobs.withLock { $0.runningCount += 1 }
    runtime.run(on: .checkpoint) { [self] in
      let failure = write(checkpoint, isTimed: isTimed)
      jobs.withLock { $0.runningCount -= 1 }
      then(failure)
    }
  }

  /// Writes a checkpoint. Must be called on ``NodeLane/checkpoint``, or while that is idle.
  /// - Parameter isLast: whether the node is shutting down.
  /// - Returns: the error if the checkpoint could not be written. The node can continue: its log is kept until a later
  ///   checkpoint succeeds.
  @discardableResult
  func write(_ checkpoint: Checkpoint, isTimed: Bool = false, isLast: Bool = false) -> EtcdError? {
    let begun = runtime.now
    let result = Result { () throws(EtcdError) in
      // Free space can be misreported, so ignore it if this checkpoint may be the last chance to save the data.
      if !isLast, !disk.isDataAtRisk { try checkRoom(for: checkpoint) }
      return try write(checkpoint, tempName: Self.tempName)
    }
    let took = runtime.now - begun
    outcome.withLock { outcome in
      outcome.duration = took
      switch result {
      case .success(let written):
        if let size = written.size { outcome.size = size }
        outcome.failure = nil
        outcome.successCount += 1
      case .failure(let error):
        outcome.failure = error
        outcome.failureCount += 1
      }
    }
    switch result {
    case .success(let written):
      if written.size != nil { jobs.withLock { $0.written = written.marker } }
      logger.log(
        level: isTimed ? .debug : .info, "saved checkpoint",
        metadata: ["snapshot-index": "\(checkpoint.position.index)", "took": .stringConvertible(took)])
      return nil
    case .failure(let error):
      let consequence =
        disk.isDataAtRisk
        ? "the data may exist only in memory, so run `snapshot save` before you stop this member"
        : "keeping the WAL until a checkpoint succeeds"
      logger.warning(
        "failed to save checkpoint; \(consequence)",
        metadata: ["error": "\(error.message)", "cause": "\(error.cause ?? "")", "remedy": "\(error.remedy ?? "")"])
      return error
    }
  }

  /// Fails like a full disk if the checkpoint can't fit. An attempt would fill the disk for the WAL and other programs.
  private func checkRoom(for checkpoint: Checkpoint) throws(EtcdError) {
    let directory = FolderStorage.snapshotDirectory(folder)
    guard let room = disk.space(at: directory)?.writableBytes,
      // Measuring takes a pass over all records, so do it only if the space is tight.
      room < Double(Checkpoint.generousSize(of: checkpoint.state)), room < Double(StreamedCheckpoint(checkpoint).size)
    else { return }
    throw EtcdError(failureMessage, DiskError(.write, "\(directory)/\(Self.tempName)", errno: ENOSPC))
  }

  private var failureMessage: String { "cannot write the checkpoint \(FolderStorage.checkpointPath(folder))" }

  /// Returns the newly written checkpoint, if `db` still holds it. `needsRecord` is false if the log already has a
  /// snapshot record for that index: after a second one, a restart could ignore the entries between the two records.
  func takeWritten() -> (marker: SnapshotMarker, needsRecord: Bool)? {
    // Avoid locking `placed` if possible: it stays locked while the disk frees the previous checkpoint's space.
    if jobs.withLock({ $0.written == nil }) { return nil }
    let placed = placedIndex
    return jobs.withLock { jobs in
      guard let marker = jobs.written.take(), marker.position.index == placed else { return nil }
      let needsRecord = jobs.recordedIndex < placed
      if needsRecord { jobs.recordedIndex = placed }
      return (marker, needsRecord)
    }
  }

  /// Registers a snapshot from the leader, after both its file and its record in the log have been written.
  func recordReceived(_ received: Written) {
    metrics.receivedSnapshotSync.observe(received.fileTime)
    metrics.receivedSnapshotTime.observe(received.totalTime)
    if let size = received.size { outcome.withLock { $0.size = size } }
    jobs.withLock { $0.recordedIndex = max($0.recordedIndex, received.marker.position.index) }
  }

  /// Writes a checkpoint to the temporary file `name`, and renames it to `db` unless `db` is newer. Thread-safe.
  /// - Parameter syncedFile: a file that already contains this checkpoint, to use instead of writing one.
  func write(
    _ checkpoint: Checkpoint, tempName name: String, from syncedFile: TemporaryFile? = nil,
    beforePlacing: () throws(EtcdError) -> Void = {}
  ) throws(EtcdError) -> Written {
    let path = FolderStorage.checkpointPath(folder)
    let temporary = "\(FolderStorage.snapshotDirectory(folder))/\(name)"
    let marker = SnapshotMarker(position: checkpoint.position, membership: checkpoint.state.membership)
    let begun = runtime.now
    placed.withLock { _ in disk.closeDeletedCheckpoint() }  // The lock keeps another thread from placing a new file.
    do {
      let size: Int
      // Fall back to writing if `syncedFile` is gone: the first write after a start removes all temporary files.
      if let file = syncedFile?.file, (try? disk.rename(file.path, to: temporary)) != nil {
        size = try file.size()
      } else {
        let file = try disk.open(temporary, .create)
        defer { file.close() }
        size = try checkpoint.write(to: file)
      }
      let fileTime = runtime.now - begun
      try beforePlacing()
      let isNewest = try placed.withLock { placed in
        if placed > checkpoint.position.index { return false }
        try disk.rename(temporary, to: path)
        // Writing the `.snap` file syncs the directory, which also makes the rename above durable.
        let markerBegun = runtime.now
        try disk.replace("\(FolderStorage.snapshotDirectory(folder))/\(marker.fileName)", with: marker.bytes)
        metrics.markerSync.observe(runtime.now - markerBegun)
        placed = checkpoint.position.index
        return true
      }
      if !isNewest { try disk.remove(temporary) }
      return Written(
        size: isNewest ? size : nil, marker: marker, fileTime: fileTime, totalTime: runtime.now - begun)
    } catch {
      try? disk.remove(temporary)
      switch error {
      case let error as DiskError: throw EtcdError(failureMessage, error)
      case let error as BoltError: throw EtcdError(failureMessage, error)
      case let error as EtcdError: throw error
      default: preconditionFailure("a checkpoint fails in one of three ways, not by \(error)")
      }
    }
  }
}
