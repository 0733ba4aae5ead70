import DiskIO
import EtcdAPI
import EtcdState
import Logging
import Platform
import ProtobufWire
import Synchronization
import WAL

/// A node's data directory, with etcd's layout:
///
///     member/wal/*.wal            the log
///     member/wal/*.wal.broken     the torn end that was cut off a segment
///     member/snap/db              the last checkpoint
///     member/snap/*.snap          a marker that tells etcd the checkpoint's last entry
///     member/lock                 held by the process that has the folder open
///
/// A checkpoint is written to `db.tmp` while writes continue, then renamed to `db`. After that, the log gets a record
/// of it. A snapshot from the leader is stored the same way.
///
/// The log is the history for point-in-time recovery, so old segments are only removed when their space is needed.
/// Estimates decide when that is, but never whether it is safe: see `remove(_:)`.
///
/// etcd must be able to open the directory after any stop or crash. So a checkpoint is also written if some etcd
/// release would misread the directory: when the backend file has outdated members at startup, and after any entry for
/// which ``RaftEntry/misleadsEtcd`` is true.
public final class FolderStorage: Storage, @unchecked Sendable {
  enum Log {
    /// Nothing in the directory has been changed yet, so the node can still refuse to start without leaving a trace.
    case recovered(RecoveredLog)
    case open(LogWriter)
  }

  // Everything but `checkpoints` is used by the replication thread only.
  let folder: String
  let disk: GuardedDisk
  private var log: Log
  /// The lock file. If the directory has none yet, it is created at the first write. The WAL is locked separately.
  private var lock: (any DiskFile)?
  private let logger: Logger
  private let metrics: NodeMetrics
  private let checkpoints: CheckpointWriter
  private var hardState: RaftHardState
  private var nextIndex: UInt64
  private var timer = CheckpointTimer()
  private var missingCheckpoint = MissingCheckpointDetector()
  /// The bytes of entries appended since the last checkpoint that allowed old segments to be removed.
  private var bytesSinceCheckpoint: Int
  /// The estimated size of the checkpoint that was begun last, even if it has failed; 0 if it cannot fit on the disk.
  private var attemptedCheckpointSize = 0
  /// A checkpoint is due when `bytesSinceCheckpoint` reaches both this size and the size of the last checkpoint.
  private let checkpointLogSize: Int
  /// A checkpoint is also due after this many entries.
  private let checkpointEntryCount: Int?
  private var entriesSinceCheckpoint: Int
  /// The last entry that may have changed the state.
  private var lastChangeIndex: UInt64
  /// Whether the first checkpoint is still due. It is written early, because backup scripts expect `member/snap/db`.
  private var lacksCheckpoint: Bool
  /// Whether etcd could misread the directory as it was found.
  private let needsFixForEtcd: Bool
  /// The last entry that etcd would replay wrongly; nil once a checkpoint that covers it has begun.
  private var misleadingIndex: UInt64?
  private let retention: FileRetention
  /// Entries up to `index`, from earlier runs, may be removed once this run has appended `byteCount` bytes. Without
  /// this rule, a series of short runs would never reach `checkpointLogSize`, and the log would grow forever.
  private var earlierRuns: (index: UInt64, byteCount: Int)?
  /// The number of segment removals that are still running. Until they end, the disk reports too little free space.
  private let pendingRemovalCount = Atomic(0)

  public private(set) var isFull = false

  private let runtime: any NodeRuntime

  init(
    folder: String, disk: GuardedDisk, runtime: any NodeRuntime, logger: Logger, metrics: NodeMetrics, log: Log,
    lock: (any DiskFile)?, history: LogHistory, needsFixForEtcd: Bool,
    checkpoints: CheckpointWriter, checkpointLogSize: Int, checkpointEntryCount: Int?, retention: FileRetention
  ) {
    self.retention = retention
    self.runtime = runtime
    self.folder = folder
    self.disk = disk
    self.logger = logger
    self.metrics = metrics
    self.log = log
    self.lock = lock
    self.checkpoints = checkpoints
    hardState = history.hardState
    nextIndex = (history.entries.last?.index ?? history.position.index) + 1
    bytesSinceCheckpoint = history.byteCount
    self.checkpointLogSize = checkpointLogSize
    self.checkpointEntryCount = checkpointEntryCount
    entriesSinceCheckpoint = history.entries.count
    lastChangeIndex = history.entries.last(where: \.mayChangeState)?.index ?? 0
    lacksCheckpoint = checkpoints.placedIndex == 0
    self.needsFixForEtcd = needsFixForEtcd
    misleadingIndex = history.entries.last(where: \.misleadsEtcd)?.index
  }

  /// The directory of the checkpoint. Its `.tmp` files are unfinished, and are removed at the next start.
  public static func snapshotDirectory(_ folder: String) -> String { "\(folder)/member/snap" }
  package static func checkpointPath(_ folder: String) -> String { "\(snapshotDirectory(folder))/db" }
  package static func lockPath(_ folder: String) -> String { "\(folder)/member/lock" }

  public func beginWriting(_ recovered: Checkpoint?) throws(EtcdError) {
    let writer: LogWriter
    do { writer = try self.openWriter() } catch { throw isFull ? error.withRestartAdvice : error }
    remove(release(from: writer))
    guard needsFixForEtcd, let recovered, !checkpoints.isWriting else { return }
    resetCheckpointTriggers(of: recovered.state, at: recovered.position)
    checkpoints.write(recovered)
    remove(recordCheckpoint())
  }

  /// Returns the open log. The first call repairs what a crash has left in the directory.
  private func openWriter() throws(EtcdError) -> LogWriter {
    switch log {
    case .open(let writer): return writer
    case .recovered(let recovered):
      let message = Self.openFailureMessage(folder)
      let snapshotDirectory = Self.snapshotDirectory(folder)
      try mapDiskError(message) { () throws(DiskError) in
        if lock == nil { lock = try Self.lock(folder, on: disk) }
        try disk.createDirectory(snapshotDirectory)
        // Ignore errors, because a snapshot download may remove its temporary file at the same time.
        for name in try disk.list(snapshotDirectory) where name.hasSuffix(".tmp") && !retention.keepsEverything {
          try? disk.remove("\(snapshotDirectory)/\(name)")
        }
      }
      let writer: LogWriter
      do throws(LogError) { writer = try recovered.resume() } catch { throw recordFailure(message, error) }
      if let copy = recovered.brokenCopy {
        logger.warning("removed an incomplete write from the end of the WAL", metadata: ["copy": "\(copy)"])
      }
      log = .open(writer)
      // Release the entries of earlier runs when the log's length reaches the next multiple of `checkpointLogSize`. The
      // length includes what those runs wrote, so short runs add up.
      earlierRuns = (checkpoints.placedIndex, writer.distanceToMultiple(of: checkpointLogSize))
      return writer
    }
  }

  public func append(_ entries: [RaftEntry], hardState: RaftHardState?) throws(EtcdError) {
    var records: [LogRecord] = []
    records.reserveCapacity(entries.count + 2)
    if let hardState, hardState.term > self.hardState.term {
      // Write the new term first. A crash may keep only part of the batch, and no entry may precede its term.
      var termChange = hardState
      termChange.commit = self.hardState.commit
      records.append(LogRecord(.state, serialized(termChange)))
    }
    for entry in entries {
      let record = entry.logRecord
      bytesSinceCheckpoint += record.payload.count
      records.append(record)
    }
    if let hardState {
      self.hardState = hardState
      records.append(LogRecord(.state, serialized(hardState)))
    }
    if records.isEmpty { return }
    do { try append(records, nextIndex: entries.first?.index ?? nextIndex) } catch { throw error.withRestartAdvice }
    entriesSinceCheckpoint += entries.count
    if let last = entries.last { nextIndex = last.index + 1 }
    if let change = entries.last(where: \.mayChangeState) { lastChangeIndex = change.index }
    if let misleading = entries.last(where: \.misleadsEtcd) { misleadingIndex = misleading.index }
  }

  private func append(_ records: [LogRecord], nextIndex: UInt64) throws(EtcdError) {
    let writer = try openWriter()
    do throws(LogError) {
      let begun = runtime.now
      try writer.append(
        records, nextIndex: nextIndex, mayBeginSegment: { detectDirectoryLoss() == nil },
        written: { metrics.logWrite.observe(runtime.now - begun) })
    } catch {
      throw recordFailure(
        "the node cannot write to its WAL, so it no longer accepts writes", error)
    }
  }

  /// Converts a log error. If the disk is full, also sets ``isFull`` and adds advice on how to get at the keys.
  private func recordFailure(_ message: String, _ error: LogError) -> EtcdError {
    var failure = EtcdError(message, error)
    guard case .disk(let cause) = error, cause.reason == .full, let remedy = cause.remedy else { return failure }
    isFull = true
    if case .recovered = log {
      failure.message = "the node cannot accept writes"
      // Put the advice in the cause, because clients don't receive the remedy. Omit the file's name, because a
      // `.broken` copy would suggest damage.
      failure.cause = "the disk with the WAL is full, and space must be freed: \(cause.systemText)"
    }
    return failure.explained(
      remedy: "`etch --from-snapshot DATA-DIR` can still read and back up the keys. To write again, \(remedy)")
  }

  public func detectDirectoryLoss() -> EtcdError? { disk.detectDirectoryLoss() }
  public var isCheckpointMissing: Bool { disk.isCheckpointMissing }
  public var logByteCount: Int { if case .open(let writer) = log { writer.byteCount } else { 0 } }
  public var lastCheckpoint: LastCheckpoint { checkpoints.last }

  public func checkpointIfDue(_ state: ClusterState, at position: LogPosition) {
    guard case .open(let writer) = log else { return }
    if let released = recordCheckpoint() ?? releaseEarlierRuns(from: writer) { removeInBackground(released) }
    guard !checkpoints.isWriting else { return }
    takeBackPreallocation(of: writer)
    let isDueBySize =
      (bytesSinceCheckpoint >= checkpointLogSize && bytesSinceCheckpoint >= longestLog(for: state))
      || entriesSinceCheckpoint >= checkpointEntryCount ?? .max
    let now = runtime.now
    // Ignore a missing file after a failed checkpoint, because the timer then decides when to retry.
    let isMissing = missingCheckpoint.detects(now: now) { lastCheckpoint.failure == nil && disk.isCheckpointMissing }
    if isMissing {
      logger.warning(
        "the database file is missing; writing it again", metadata: ["path": "\(Self.checkpointPath(folder))"])
    }
    let coversMisleadingEntry = position.index >= (misleadingIndex ?? .max)
    // A new cluster has finished bootstrapping once it has a version.
    let needsFirstCheckpoint = lacksCheckpoint && !state.membership.clusterVersion.isEmpty
    let isDue = isMissing || isDueBySize || coversMisleadingEntry || needsFirstCheckpoint
    let hasChanges = checkpoints.placedIndex < min(lastChangeIndex, position.index)
    guard isDue || timer.hasRunOut(hasChanges: hasChanges, after: lastCheckpoint, now: now) else { return }
    timer.reset()
    guard disk.allowsCheckpoints else { return }
    let failure = lastCheckpoint.failure
    let ranOutOfSpace = failure?.code == .resourceExhausted
    if ranOutOfSpace { earlierRuns?.byteCount = 0 }  // Stop waiting to release the entries of earlier runs.
    if isDueBySize || ranOutOfSpace {
      bytesSinceCheckpoint = 0
      checkpoints.allowRelease(upTo: position.index)
    }
    if let released = makeRoom(for: state, in: writer) { removeInBackground(released) }
    lendPreallocation(of: writer, for: state)
    let isTimed = !isDue && failure == nil  // Only the timer has asked for this checkpoint, and it isn't a retry.
    if !isTimed { resetCheckpointTriggers(of: state, at: position) }
    checkpoints.begin(Checkpoint(state: state, position: position), isTimed: isTimed)
  }

  /// The bytes of entries that are worth a checkpoint: as many as the last one had. Fewer if memory is short, because a
  /// restart holds the entries beside the records that they create.
  private func longestLog(for state: ClusterState) -> Int {
    let heap = SizeLimit.heap.bytes
    return min(lastCheckpoint.size, max(heap - state.store.memoryByteCount, heap / 4) / 4)
  }

  /// Releases old segments if they occupy the space that a checkpoint of this state needs.
  private func makeRoom(for state: ClusterState, in writer: LogWriter) -> ReleasedSegments? {
    let size = Checkpoint.estimatedSize(of: state)
    let releasableBytes = writer.segmentCount(before: checkpoints.recordedIndex) * LogWriter.segmentSize
    let canFit = Double(size - releasableBytes) <= disk.freeBytesBesideWAL ?? .infinity
    attemptedCheckpointSize = canFit ? size : 0
    return excessSegmentCount > 0 ? release(from: writer) : nil
  }

  /// Lends some of the WAL's preallocated space to a checkpoint that may not fit. That space also keeps the node running
  /// on a full disk, so it is lent only if the checkpoint saves the data or frees an older segment.
  private func lendPreallocation(of writer: LogWriter, for state: ClusterState) {
    let freesSegment =
      writer.segmentCount > 1 && !retention.keepsEverything && pendingRemovalCount.load(ordering: .acquiring) == 0
    guard freesSegment || disk.isDataAtRisk, let space = disk.space(at: Self.snapshotDirectory(folder)),
      space.fileSystemID == disk.space(at: writer.folder)?.fileSystemID
    else { return }
    let spare = Double(writer.spareByteCount)
    // Don't count on root's reserve, because ext4 reports blocks there that nobody can use.
    let wanted = Double(Checkpoint.generousSize(of: state)) - space.freeBytes
    guard wanted > 0, space.writableBytes + spare >= Double(Checkpoint.estimatedSize(of: state)) else { return }
    writer.lend(byteCount: Int(min(spare, wanted)))
  }

  private func takeBackPreallocation(of writer: LogWriter) {
    guard writer.hasLentSpace, let freeBytes = disk.freeBytesBesideWAL else { return }
    writer.takeBack(freeByteCount: Int(min(freeBytes, Double(LogWriter.segmentSize))))
  }

  /// How many segments must go to leave room for the next segment, a checkpoint, and a backup of the checkpoint's size.
  private var excessSegmentCount: Int {
    guard !retention.keepsEverything, pendingRemovalCount.load(ordering: .acquiring) == 0,
      let freeBytes = disk.freeBytesBesideWAL
    else { return 0 }
    let checkpointSize = max(lastCheckpoint.size, attemptedCheckpointSize)
    let missingBytes = Double(LogWriter.segmentSize + 2 * checkpointSize) - freeBytes
    return missingBytes > 0 ? Int((missingBytes / Double(LogWriter.segmentSize)).rounded(.up)) : 0
  }

  private func releaseEarlierRuns(from writer: LogWriter) -> ReleasedSegments? {
    guard let (index, byteCount) = earlierRuns, writer.byteCount >= byteCount else { return nil }
    earlierRuns = nil
    checkpoints.allowRelease(upTo: index)
    return release(from: writer)
  }

  /// Releases the segments that aren't kept as history. On a nearly full disk, it also releases the oldest history, so
  /// that writes can continue.
  private func release(from writer: LogWriter) -> ReleasedSegments? {
    guard disk.isCheckpointInPlace else { return nil }  // The files would stay, so the log must keep track of them.
    let fittingCount = max(1, writer.segmentCount - excessSegmentCount)
    let surplus = writer.release(upTo: checkpoints.releasableIndex, keeping: retention.minimumSegmentCount)
    let keptCount = writer.segmentCount
    guard let forSpace = writer.release(upTo: checkpoints.recordedIndex, keeping: fittingCount) else { return surplus }
    logger.warning(
      "the disk is nearly full; removing the oldest WAL files",
      metadata: ["removed": "\(keptCount - writer.segmentCount)", "kept": "\(writer.segmentCount)"])
    return forSpace  // This includes `surplus`, because a release covers every segment before the first one kept.
  }

  /// Deletes each segment only while `db` is in place and holds all its entries. Otherwise the segment may be their only
  /// copy. Errors are ignored, because the next removal includes any file that is left.
  private func remove(_ released: ReleasedSegments?) { try? released?.remove(while: checkpoints.holdsEntries) }

  private func removeInBackground(_ released: ReleasedSegments) {
    pendingRemovalCount.add(1, ordering: .relaxed)
    runtime.run(on: .checkpoint) { [self] in
      remove(released)
      pendingRemovalCount.subtract(1, ordering: .releasing)
    }
  }

  private func resetCheckpointTriggers(of state: ClusterState, at position: LogPosition) {
    entriesSinceCheckpoint = 0
    if !state.membership.clusterVersion.isEmpty { lacksCheckpoint = false }
    if position.index >= misleadingIndex ?? .max { misleadingIndex = nil }
  }

  public func write(_ checkpoint: Checkpoint, then: @escaping @Sendable (EtcdError?) -> Void) {
    checkpoints.allowRelease(upTo: checkpoint.position.index)
    checkpoints.begin(checkpoint, then: then)
  }

  /// Logs the snapshot record, then replaces `db`, and only then logs the new commit index. This order survives a
  /// crash at any point, because recovery ignores an uncommitted snapshot record that is newer than `db`.
  public func install(_ checkpoint: Checkpoint, from file: TemporaryFile?) throws(EtcdError) {
    do { try place(checkpoint, from: file) } catch { throw error.withRestartAdvice }
  }

  private func place(_ checkpoint: Checkpoint, from file: TemporaryFile?) throws(EtcdError) {
    let position = checkpoint.position
    let written = try checkpoints.write(checkpoint, tempName: "db.received.tmp", from: file) { () throws(EtcdError) in
      let marker = SnapshotMarker(position: position, membership: checkpoint.state.membership)
      try append([LogRecord(.snapshot, serialized(marker.logRecord))], nextIndex: position.index + 1)
    }
    checkpoints.recordReceived(written)
    nextIndex = position.index + 1
    bytesSinceCheckpoint = 0
    entriesSinceCheckpoint = 0
    hardState.commit = max(hardState.commit, position.index)
    try append([LogRecord(.state, serialized(hardState))], nextIndex: nextIndex)
    try? removeMarkers(except: written.marker)  // Ignore errors, because leftover `.snap` files do no harm.
  }

  /// Writes the log's record of a new checkpoint, and removes the markers of older ones.
  /// - Returns: the log's segments that are no longer needed.
  private func recordCheckpoint() -> ReleasedSegments? {
    guard let (marker, needsRecord) = checkpoints.takeWritten() else { return nil }
    do {
      if needsRecord {
        // etcd ignores a snapshot that the log doesn't mark as committed.
        hardState.commit = max(hardState.commit, marker.position.index)
        try append(
          [LogRecord(.state, serialized(hardState)), LogRecord(.snapshot, serialized(marker.logRecord))],
          nextIndex: nextIndex)
        try? removeMarkers(except: marker)
      }
      return release(from: try openWriter())
    } catch {
      return nil  // The next append reports the error.
    }
  }

  private func removeMarkers(except kept: SnapshotMarker) throws(DiskError) {
    if retention.keepsEverything { return }
    let snapshotDirectory = Self.snapshotDirectory(folder)
    for name in try disk.list(snapshotDirectory) where name.hasSuffix(SnapshotMarker.suffix) && name != kept.fileName {
      try disk.remove("\(snapshotDirectory)/\(name)")
    }
  }

  public func close(with checkpoint: Checkpoint?, then: @escaping @Sendable () -> Void) {
    // Runs after a checkpoint that is being written. The replication thread no longer uses the storage.
    runtime.run(on: .checkpoint) { [self] in
      switch log {
      case .recovered(let recovered): recovered.close()
      case .open(let writer):
        let mayStillMisleadEtcd = needsFixForEtcd && lastCheckpoint.failure != nil
        let isDue = checkpoints.placedIndex < lastChangeIndex || mayStillMisleadEtcd
        if let checkpoint, isDue || disk.isCheckpointMissing, disk.allowsCheckpoints {
          if disk.isDataAtRisk { writer.lend(byteCount: LogWriter.segmentSize) }  // No more writes need it.
          checkpoints.write(checkpoint, isLast: true)
        }
        remove(recordCheckpoint() ?? release(from: writer))
        takeBackPreallocation(of: writer)
        writer.close()
      }
      lock?.close()
      then()
    }
  }
}

extension EtcdError {
  /// This error with the advice to restart the node, for failures that stop all writes until the disk is repaired.
  fileprivate var withRestartAdvice: EtcdError {
    explained(remedy: remedy.map { "\($0); then start the node again" } ?? "start the node again")
  }
}

extension RaftEntry {
  /// The entry in etcd's encoding, which always includes all four fields. The hexadecimal bytes are protobuf tags.
  package var logRecord: LogRecord {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(data.count + 32)
    bytes.append(0x08)
    bytes.append(varint: UInt64(type.rawValue))
    bytes.append(0x10)
    bytes.append(varint: term)
    bytes.append(0x18)
    bytes.append(varint: index)
    bytes.append(0x22)
    bytes.append(varint: UInt64(data.count))
    data.withUnsafeBytes { bytes.append(contentsOf: $0) }
    return LogRecord(.entry, bytes)
  }
}
