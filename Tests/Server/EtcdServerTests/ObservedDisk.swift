import DiskIO
import EtcdAPI
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer

/// One process's view of a simulated disk, with the pins and the free space of a real disk. It records an issue if a WAL
/// file is deleted while `db` is missing or lacks one of its entries.
final class ObservedDisk: Disk {
  static let database = "/data/member/snap/db"

  private struct State {
    /// Changes whenever `db` is deleted or replaced.
    var databaseVersion = 0
    var hasCrashed = false
    var createdPaths: [String] = []
    var deletedSegmentCount = 0
    var scheduled: (remainingSteps: Int, action: @Sendable (ObservedDisk) -> Void)?
  }

  private final class Pin: PinnedFile {
    let path: String
    private let owner: ObservedDisk
    private let version: Int

    init(_ path: String, of owner: ObservedDisk) {
      self.path = path
      self.owner = owner
      version = owner.state.withLock { $0.databaseVersion }
    }

    var isDisplaced: Bool { path == ObservedDisk.database && owner.state.withLock { $0.databaseVersion } != version }

    var isDeleted: Bool { isDisplaced }

    var space: DiskSpace? {
      if owner.disk.capacity == .max { return nil }
      let free = Double(max(0, owner.disk.capacity - owner.disk.used))
      return DiskSpace(fileSystemID: 1, freeBytes: free, writableBytes: free)
    }
  }

  private let disk: SimulatedDisk
  private let state = Mutex(State())

  init(_ disk: SimulatedDisk) { self.disk = disk }

  var hasCrashed: Bool { state.withLock { $0.hasCrashed } }
  var createdPaths: [String] { state.withLock { $0.createdPaths } }
  var deletedSegmentCount: Int { state.withLock { $0.deletedSegmentCount } }

  /// Runs an action after some more calls that open, rename or remove a file, or sync a directory.
  func after(steps: Int, _ action: @escaping @Sendable (ObservedDisk) -> Void) {
    state.withLock { $0.scheduled = (steps, action) }
  }

  func deleteDatabase() {
    guard (try? disk.remove(Self.database)) != nil else { return }
    try? disk.syncDirectory(Self.folder(of: Self.database))
    state.withLock { $0.databaseVersion += 1 }
  }

  func crash() {
    state.withLock { $0.hasCrashed = true }
    disk.crash()
  }

  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    if access == .create { state.withLock { $0.createdPaths.append(path) } }
    return try step(.open, path) { () throws(DiskError) in try disk.open(path, access) }
  }

  func rename(_ path: String, to newPath: String) throws(DiskError) {
    try step(.rename, path) { () throws(DiskError) in
      try disk.rename(path, to: newPath)
      if newPath == Self.database { state.withLock { $0.databaseVersion += 1 } }
    }
  }

  func remove(_ path: String) throws(DiskError) {
    try step(.remove, path) { () throws(DiskError) in
      if path.hasSuffix(".wal") { checkDeletion(ofSegment: path) }
      try disk.remove(path)
    }
  }

  func syncDirectory(_ path: String) throws(DiskError) {
    try step(.sync, path) { () throws(DiskError) in try disk.syncDirectory(path) }
  }

  func createDirectory(_ path: String) throws(DiskError) { try disk.createDirectory(path) }
  func list(_ path: String) throws(DiskError) -> [String] { try disk.list(path) }
  func exists(_ path: String) throws(DiskError) -> Bool { try disk.exists(path) }
  func pin(_ path: String) throws(DiskError) -> (any PinnedFile)? { try exists(path) ? Pin(path, of: self) : nil }

  private func step<Result>(
    _ operation: DiskError.Operation, _ path: String, _ body: () throws(DiskError) -> Result
  ) throws(DiskError) -> Result {
    if hasCrashed { throw DiskError(operation, path, .other, systemText: "the process has ended") }
    let result = try body()
    let due = state.withLock { state in
      state.scheduled?.remainingSteps -= 1
      return state.scheduled?.remainingSteps == 0 ? state.scheduled.take() : nil
    }
    due?.action(self)
    return result
  }

  private func checkDeletion(ofSegment path: String) {
    state.withLock { $0.deletedSegmentCount += 1 }
    // A segment is named SEQUENCE-INDEX.wal, after the index of its first entry.
    let nextSegment = disk.paths.first { $0.hasSuffix(".wal") && $0 > path }
    let endIndex = nextSegment.flatMap { UInt64($0.dropLast(4).suffix(16), radix: 16) } ?? .max
    guard let saved = try? Checkpoint(disk.open(Self.database, .read)).position.index else {
      Issue.record("\(path) was deleted without a database")
      return
    }
    #expect(saved >= endIndex - 1, "\(path) was deleted, but the database lacks some of its entries")
  }
}
