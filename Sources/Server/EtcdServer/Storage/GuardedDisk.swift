import DiskIO
import EtcdAPI
import Synchronization
import WAL

/// A disk that refuses changes once the node's data directory has been deleted, moved or replaced ("displaced").
///
/// It detects this with pins: open files that can tell whether their path still leads to them. It pins the WAL's last
/// file (the tail) instead of the WAL directory, because a restore may refill the existing directories.
final class GuardedDisk: Disk {
  private enum CheckpointFile {
    /// There has been no database file yet, or it can't be pinned.
    case unpinned
    case pinned(any PinnedFile)
    /// The file was deleted, and its pin has been closed.
    case abandoned

    init(_ pin: (any PinnedFile)?) { self = pin.map(Self.pinned) ?? .unpinned }

    var isDeleted: Bool { if case .pinned(let pin) = self { pin.isDeleted } else { false } }

    /// Nil if that is unknown.
    var isDisplaced: Bool? {
      switch self {
      case .unpinned: nil
      case .pinned(let pin): pin.isDisplaced
      case .abandoned: true
      }
    }
  }

  private let disk: any Disk
  private let snapshotPath: String
  private let checkpointPath: String
  private let checkpointFile: Mutex<CheckpointFile>
  /// The last WAL file and the snapshot directory. Each is nil until it exists.
  private let pins = Mutex<(tail: (any PinnedFile)?, snapshots: (any PinnedFile)?)>((nil, nil))

  init(_ disk: any Disk, folder: String) {
    self.disk = disk
    snapshotPath = FolderStorage.snapshotDirectory(folder)
    checkpointPath = FolderStorage.checkpointPath(folder)
    checkpointFile = Mutex(CheckpointFile(try? disk.pin(checkpointPath)))
    try? pinSnapshotDirectory()  // Opening the data directory reports any error.
  }

  /// The error for clients that write; nil if everything is in its place.
  func detectDirectoryLoss() -> EtcdError? {
    guard let displaced = displacedPin else { return nil }
    return EtcdError(
      .failedPrecondition, StorageFailure.lostDirectory, cause: describe(displaced),
      remedy: "the keys are still in memory; save them before you exit", run: ["snapshot save rescued.db"])
  }

  /// True if the database file has been deleted or moved, but the directories are in their places.
  var isCheckpointMissing: Bool { isCheckpointGone && displacedPin == nil }

  /// Whether the database file that this node last read or wrote is still at its path.
  var isCheckpointInPlace: Bool { isCheckpointDisplaced != true && (try? exists(checkpointPath)) == true }

  /// Whether the database file or the WAL is displaced, so that only a new checkpoint can save the data.
  var isDataAtRisk: Bool { isCheckpointDisplaced == true || displacedPin != nil }

  /// Frees the space of a deleted database file, which stays occupied while the file is pinned. This is slow. A file
  /// that was only moved stays pinned, so that it is recognised if it comes back.
  func closeDeletedCheckpoint() {
    if isCheckpointGone, checkpointFile.withLock({ $0 }).isDeleted { setCheckpointFile(.abandoned) }
  }

  /// Whether a checkpoint may be written. This can be true even if the WAL is gone, since only a checkpoint can then
  /// save the data. But it must neither end up beside another node's WAL, nor replace a running restore's database.
  var allowsCheckpoints: Bool {
    let (tail, snapshots) = pins.withLock { $0 }
    var isCheckpointOwnOrMissing: Bool {
      isCheckpointDisplaced == false || (try? exists(checkpointPath)) == false
    }
    if let snapshots, snapshots.isDisplaced {
      // Allow writing to a recreated snapshot directory if the WAL is intact, because the WAL may need a checkpoint.
      return tail?.isDisplaced == false && (try? exists(snapshotPath)) == true && isCheckpointOwnOrMissing
    }
    guard let tail, tail.isDisplaced else { return true }
    return isCheckpointOwnOrMissing && (try? LogWriter.exists(Self.folder(of: tail.path), on: disk)) == false
  }

  /// The free space on the WAL's file system; nil if it is unlimited or unknown.
  var freeBytesBesideWAL: Double? { pins.withLock { $0.tail }?.space?.freeBytes }

  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    if access != .read { try checkWritable(.open, path) }
    let file = try disk.open(path, access)
    if access == .update, path.hasSuffix(".wal") {  // The WAL file that was last opened for writing is the tail.
      let tail = try pin(path)
      pins.withLock { $0.tail = tail }
    }
    return file
  }

  func createDirectory(_ path: String) throws(DiskError) {
    try checkWritable(.createDirectory, path)
    try disk.createDirectory(path)
    if path == snapshotPath { try pinSnapshotDirectory() }
  }

  func rename(_ path: String, to newPath: String) throws(DiskError) {
    try checkWritable(.rename, path)
    try disk.rename(path, to: newPath)
    if newPath == checkpointPath { setCheckpointFile(CheckpointFile(try? pin(newPath))) }
  }

  func remove(_ path: String) throws(DiskError) {
    try checkWritable(.remove, path)
    try disk.remove(path)
  }

  func syncDirectory(_ path: String) throws(DiskError) {
    try checkWritable(.sync, path)
    try disk.syncDirectory(path)
  }

  func list(_ path: String) throws(DiskError) -> [String] { try disk.list(path) }
  func exists(_ path: String) throws(DiskError) -> Bool { try disk.exists(path) }
  func pin(_ path: String) throws(DiskError) -> (any PinnedFile)? { try disk.pin(path) }

  private var isCheckpointDisplaced: Bool? { checkpointFile.withLock { $0 }.isDisplaced }
  private var isCheckpointGone: Bool { isCheckpointDisplaced == true && (try? exists(checkpointPath)) == false }

  private func setCheckpointFile(_ file: CheckpointFile) {
    // Release the previous pin outside the lock, because that frees the old file's space, which is slow.
    _ = checkpointFile.withLock { exchange(&$0, with: file) }
  }

  private func pinSnapshotDirectory() throws(DiskError) {
    let snapshots = try pin(snapshotPath)
    pins.withLock { $0.snapshots = $0.snapshots ?? snapshots }
  }

  private var displacedPin: (any PinnedFile)? {
    let (tail, snapshots) = pins.withLock { $0 }
    if let tail, tail.isDisplaced { return tail }
    if let snapshots, snapshots.isDisplaced { return snapshots }
    return nil
  }

  private func checkWritable(_ operation: DiskError.Operation, _ path: String) throws(DiskError) {
    guard let displaced = displacedPin else { return }
    let isInSnapshotDirectory = path == snapshotPath || Self.folder(of: path) == snapshotPath
    if isInSnapshotDirectory, allowsCheckpoints { return }
    throw DiskError(operation, path, .other, systemText: describe(displaced))
  }

  private func describe(_ displaced: any PinnedFile) -> String {
    if (try? exists(displaced.path)) == true { return "\(displaced.path) was replaced" }
    let parent = Self.folder(of: displaced.path)
    return "\((try? exists(parent)) == true ? displaced.path : parent) was deleted or moved"
  }
}
