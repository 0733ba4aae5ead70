import BoltFile
import DiskIO
import EtcdAPI
import EtcdState
import Logging
import WAL

extension FolderStorage {
  /// A checkpoint is due after this many bytes of log entries, which take about a second to replay.
  public static let checkpointLogSize = 16 << 20

  /// The first snapshot record of every log, which etcd expects if there is no checkpoint. The bytes are protobuf for
  /// an explicit index 0 and term 0.
  package static let emptySnapshotRecord = LogRecord(.snapshot, [0x08, 0, 0x10, 0])

  /// Opens or creates a data directory, and recovers its content.
  ///
  /// An existing directory is only read. A torn write at the end of its log was never acknowledged, and is cut off by
  /// ``beginWriting(_:)``. Any other damage, or files that don't belong together, are refused.
  ///
  /// - Parameters:
  ///   - walFolder: the log's directory, if it isn't in the data directory.
  ///   - identity: the member and cluster that a new directory belongs to.
  ///   - dropsV2Keys: whether to accept a directory with keys in etcd's v2 store, which are then lost.
  ///   - checkpointEntryCount: a checkpoint is due after this many entries, however small; nil for no limit.
  ///   - logger: receives a line for each checkpoint.
  ///   - checkpointLogSize: for tests.
  ///   - segmentSize: for tests.
  public static func open(
    _ folder: String, walFolder: String? = nil, on disk: any Disk = PosixDisk(),
    runtime: any NodeRuntime = SystemRuntime(), identity: LogMetadata, dropsV2Keys: Bool = false,
    checkpointEntryCount: Int? = nil, retention: FileRetention = FileRetention(),
    logger: Logger = NodeConfiguration.silentLogger, metrics: NodeMetrics = NodeMetrics(),
    checkpointLogSize: Int = FolderStorage.checkpointLogSize, segmentSize: Int = LogWriter.segmentSize
  ) throws(EtcdError) -> (storage: FolderStorage, recovered: RecoveredState) {
    let message = openFailureMessage(folder)
    let disk = GuardedDisk(disk, folder: folder)
    let ownWALDirectory = "\(folder)/member/wal"
    let walDirectory = walFolder ?? ownWALDirectory
    // Don't create a missing lock file yet, because an existing directory must stay unchanged.
    var lock = try mapDiskError(message) { () throws(DiskError) in
      try disk.exists(lockPath(folder)) ? Self.lock(folder, on: disk) : nil
    }
    let hasLog = try holdsLog(walDirectory, message, on: disk)
    // Check for a running etcd before reading the backend file, which can look damaged while it is in use.
    if hasLog { try mapLogError(message) { () throws(LogError) in try LogWriter.checkUnused(walDirectory, on: disk) } }
    var checkpoint = try readCheckpoint(folder, message, on: disk)
    if !hasLog, walFolder != nil, try holdsLog(ownWALDirectory, message, on: disk) {
      throw EtcdError(
        .failedPrecondition, message, cause: "the WAL is in \(ownWALDirectory), not in \(walDirectory)",
        remedy: "omit --wal-dir, or move the WAL files to \(walDirectory) while the member is stopped")
    }
    if !hasLog && checkpoint != nil {
      throw EtcdError(
        .dataLoss, message,
        cause: "the database \(checkpointPath(folder)) exists, but there is no WAL in \(walDirectory)",
        remedy: """
          if the WAL is stored elsewhere, pass its directory to `etch serve` with --wal-dir. Otherwise: \
          \(SharedAdvice.damagedDataDirectory)
          """
      )
    }
    var history = LogHistory(
      after: checkpoint?.position ?? LogPosition(), folder: walDirectory,
      usedBytes: checkpoint?.state.store.memoryByteCount ?? 0)
    var clusterLog = ClusterLog(upTo: history.position.index)  // Rebuilds the members and the v2 store, as etcd does.
    var brokenCopy: String?
    let log: Log
    if hasLog {
      let recovered = try readLog(walDirectory, message, on: disk, segmentSize, into: &history, &clusterLog)
      log = .recovered(recovered)
      brokenCopy = recovered.brokenCopy
    } else {
      try mapDiskError(message) { () throws(DiskError) in
        try disk.createDirectory(snapshotDirectory(folder))
        if lock == nil { lock = try Self.lock(folder, on: disk) }
      }
      let metadata = LogRecord(.metadata, serialized(identity))
      log = .open(try createLog(walDirectory, with: metadata, message, on: disk, segmentSize))
      _ = try? history.add(metadata)
    }
    if checkpoint == nil, history.beginsWithRestore {
      throw EtcdError(
        .dataLoss, message,
        cause: """
          the database \(checkpointPath(folder)) is missing. The member was restored from a snapshot, so its keys can't \
          be rebuilt from the WAL alone
          """,
        remedy: SharedAdvice.damagedDataDirectory)
    }
    guard let storedIdentity = history.identity else {
      throw EtcdError(.dataLoss, message, cause: "the WAL in \(walDirectory) has no member ID")
    }
    let v2Store = try mapDiskError(message) { () throws(DiskError) in try clusterLog.readV2Store(in: folder, on: disk) }
    if !dropsV2Keys, !V2Content(v2Store, clusterLog).isEmpty {
      throw EtcdError.v2Keys(in: "the data directory \(folder)")
    }
    var needsFixForEtcd = clusterLog.misleadsEtcd  // If true, a new checkpoint is written at the start.
    if let backendMembers = checkpoint?.state.membership {
      // Skip this check after a restore, because etcd 3.4 leaves the old cluster's members in the restored file.
      if !clusterLog.endsAtRestore { try checkSameMember(backendMembers, to: storedIdentity, message) }
      do throws(MembershipConflict) {
        let (members, refused) = try clusterLog.members(
          backend: ClusterLog.Backend(membership: backendMembers, voters: checkpoint?.voters), v2Store: v2Store)
        // `refused` has the log indices of learner promotions that etcd refuses. Cancel those entries. If etch has run
        // here, leave the entries after the checkpoint alone, because etch may have applied them.
        let hasEtchRunHere = lock != nil  // Only etch creates the lock file.
        history.cancel(hasEtchRunHere ? refused.filter { $0 <= history.position.index } : refused)
        checkpoint?.state.membership = members
        // Have outdated members rewritten, because etcd 3.7 reads them only from the backend file.
        if members != backendMembers { needsFixForEtcd = true }
      } catch {
        throw EtcdError(
          .dataLoss, message, cause: "the WAL in \(walDirectory) \(error.what)",
          remedy: SharedAdvice.damagedDataDirectory)
      }
    }
    let checkpoints = CheckpointWriter(
      folder: folder, disk: disk, runtime: runtime, logger: logger, metrics: metrics,
      index: checkpoint?.position.index ?? 0, recordedIndex: clusterLog.snapshot.index, size: checkpoint?.size ?? 0)
    let storage = FolderStorage(
      folder: folder, disk: disk, runtime: runtime, logger: logger, metrics: metrics, log: log, lock: lock,
      history: history, needsFixForEtcd: needsFixForEtcd, checkpoints: checkpoints,
      checkpointLogSize: checkpointLogSize,
      checkpointEntryCount: checkpointEntryCount, retention: retention)
    let recovered = RecoveredState(
      state: checkpoint?.state ?? ClusterState(), position: history.position, entries: history.entries,
      earlierEntries: history.earlierEntries, hardState: history.hardState, identity: storedIdentity,
      // An existing log without entries counts as fresh, too: its process stopped before it bootstrapped the cluster.
      isFresh: checkpoint == nil && history.entries.isEmpty, brokenLogCopy: brokenCopy)
    return (storage, recovered)
  }

  /// Whether the directory holds a node's data.
  public static func isInitialized(
    _ folder: String, walFolder: String? = nil, on disk: any Disk = PosixDisk()
  ) throws(EtcdError) -> Bool {
    try holdsLog(walFolder ?? "\(folder)/member/wal", openFailureMessage(folder), on: disk)
  }

  static func openFailureMessage(_ folder: String) -> String { "cannot open the data directory \(folder)" }

  /// Prevents a second etch process from opening the directory. etcd is kept out by the lock on the WAL files.
  static func lock(_ folder: String, on disk: any Disk) throws(DiskError) -> any DiskFile {
    try disk.createDirectory(PosixDisk.folder(of: lockPath(folder)))
    let lock = try disk.open(lockPath(folder), .openOrCreate)
    try lock.lock()
    return lock
  }

  private static func holdsLog(_ folder: String, _ message: String, on disk: any Disk) throws(EtcdError) -> Bool {
    try mapLogError(message) { () throws(LogError) in try LogWriter.exists(folder, on: disk) }
  }

  /// Refuses a directory that was put together from the data of different members.
  private static func checkSameMember(
    _ membership: Membership, to identity: LogMetadata, _ message: String
  ) throws(EtcdError) {
    if membership.members.isEmpty || membership.knows(identity.nodeID) { return }
    let members = membership.members.map { StoredMember.key(of: $0.id) }.joined(separator: ", ")
    throw EtcdError(
      .failedPrecondition, message,
      cause: """
        the WAL belongs to member \(StoredMember.key(of: identity.nodeID)), but the database belongs to a cluster \
        with members \(members)
        """,
      remedy: "use a WAL and a database that come from the same member")
  }

  private static func readCheckpoint(
    _ folder: String, _ message: String, on disk: any Disk
  ) throws(EtcdError) -> (state: ClusterState, position: LogPosition, size: Int, voters: [UInt64]?)? {
    let path = checkpointPath(folder)
    let opened = try mapDiskError(message) { () throws(DiskError) -> (any DiskFile)? in
      guard try disk.exists(path) else { return nil }
      let file = try disk.open(path, .read)
      // Treat an empty file as missing. etcd leaves such a file if the disk is full, and the log then has everything.
      return try file.size() == 0 ? nil : file
    }
    guard let file = opened else { return nil }
    defer { file.close() }
    do throws(EtcdError) {
      let (checkpoint, reader) = try Checkpoint.read(file)
      return (checkpoint.state, checkpoint.position, reader.size, BackendConfState(in: reader)?.voters)
    } catch {
      throw error.code == .dataLoss ? error.explained(remedy: SharedAdvice.damagedDataDirectory) : error
    }
  }

  private static func readLog(
    _ walDirectory: String, _ message: String, on disk: any Disk, _ segmentSize: Int, into history: inout LogHistory,
    _ clusterLog: inout ClusterLog
  ) throws(EtcdError) -> RecoveredLog {
    let log = try mapLogError(message) { () throws(LogError) in
      try RecoveredLog.read(walDirectory, on: disk, from: history.position.index, segmentSize: segmentSize) {
        record throws(InvalidRecord) in
        if let entry = try history.add(record) { clusterLog.add(entry) } else { clusterLog.add(record) }
      }
    }
    try history.finish()
    // Read all segments if necessary, because etcd's last snapshot record can precede those that were just read.
    if !clusterLog.isComplete {
      clusterLog = try ClusterLog(reading: walDirectory, upTo: history.position.index, on: disk, message)
    }
    return log
  }

  private static func createLog(
    _ walDirectory: String, with metadata: LogRecord, _ message: String, on disk: any Disk, _ segmentSize: Int
  ) throws(EtcdError) -> LogWriter {
    // Check again, because the first check of a new directory ran before the lock was taken.
    if try holdsLog(walDirectory, message, on: disk) {
      throw EtcdError(
        .failedPrecondition, message, cause: "another process created the data directory at the same time",
        remedy: "try again")
    }
    return try mapLogError(message) { () throws(LogError) in
      try LogWriter.create(walDirectory, on: disk, [metadata, emptySnapshotRecord], segmentSize: segmentSize)
    }
  }
}
