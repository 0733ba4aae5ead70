import DiskIO
import DiskSimulation

/// A process's view of its machine's disk. Calls take time, and the power can fail during one.
///
///     write, sync, write, !! sync     ->     the machine is off; unsynced writes are lost or kept at random
///
/// Calls after the end of the process fail and have no effect.
final class FailingDisk: Disk, @unchecked Sendable {
  var syncTime = usualSyncTime
  /// The number of calls that succeed before the power fails; nil if it doesn't.
  var callsToPowerFailure: Int?

  private static let usualSyncTime = Duration.microseconds(50) ... .milliseconds(1)

  private let disk: SimulatedDisk
  private let runtime: SimulatedRuntime
  private let world: World
  private let losePower: () -> Void

  init(_ disk: SimulatedDisk, of runtime: SimulatedRuntime, in world: World, losePower: @escaping () -> Void) {
    self.disk = disk
    self.runtime = runtime
    self.world = world
    self.losePower = losePower
  }

  func repair() {
    callsToPowerFailure = nil
    syncTime = Self.usualSyncTime
  }

  func call<Result>(
    _ operation: DiskError.Operation, _ path: String, _ body: () throws(DiskError) -> Result
  ) throws(DiskError) -> Result {
    precondition(!runtime.isOnEventLoop, "an event loop waits for the disk: \(operation) of \(path)")
    if !runtime.isEnded {
      if operation == .sync { runtime.hold(for: world.duration(in: syncTime)) }
      guard callsToPowerFailure == 0 else {
        callsToPowerFailure = callsToPowerFailure.map { $0 - 1 }
        return try body()
      }
      // The interrupted call took effect or didn't.
      if world.chance(0.5) { _ = try? body() }
      losePower()
    }
    throw DiskError(operation, path, .other, systemText: "the process has ended")
  }

  // MARK: Disk

  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    try call(.open, path) { () throws(DiskError) in FailingFile(try disk.open(path, access), on: self) }
  }

  func createDirectory(_ path: String) throws(DiskError) {
    try call(.createDirectory, path) { () throws(DiskError) in try disk.createDirectory(path) }
  }

  func list(_ path: String) throws(DiskError) -> [String] {
    try call(.list, path) { () throws(DiskError) in try disk.list(path) }
  }

  func exists(_ path: String) throws(DiskError) -> Bool {
    try call(.open, path) { () throws(DiskError) in try disk.exists(path) }
  }

  func rename(_ path: String, to newPath: String) throws(DiskError) {
    try call(.rename, path) { () throws(DiskError) in try disk.rename(path, to: newPath) }
  }

  func remove(_ path: String) throws(DiskError) {
    try call(.remove, path) { () throws(DiskError) in try disk.remove(path) }
  }

  func syncDirectory(_ path: String) throws(DiskError) {
    try call(.sync, path) { () throws(DiskError) in try disk.syncDirectory(path) }
  }
}

private final class FailingFile: DiskFile {
  private let file: any DiskFile
  private let disk: FailingDisk

  init(_ file: any DiskFile, on disk: FailingDisk) {
    self.file = file
    self.disk = disk
  }

  var path: String { file.path }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(DiskError) {
    try disk.call(.write, path) { () throws(DiskError) in try file.write(bytes, at: offset) }
  }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(DiskError) -> Int {
    try disk.call(.read, path) { () throws(DiskError) in try file.read(into: buffer, at: offset) }
  }

  func size() throws(DiskError) -> Int {
    try disk.call(.open, path) { () throws(DiskError) in try file.size() }
  }

  func truncate(to size: Int) throws(DiskError) {
    try disk.call(.resize, path) { () throws(DiskError) in try file.truncate(to: size) }
  }

  func preallocate(_ size: Int) throws(DiskError) {
    try disk.call(.reserve, path) { () throws(DiskError) in try file.preallocate(size) }
  }

  func nextWritten(from offset: Int) throws(DiskError) -> Int? {
    try disk.call(.read, path) { () throws(DiskError) in try file.nextWritten(from: offset) }
  }

  func sync() throws(DiskError) { try disk.call(.sync, path) { () throws(DiskError) in try file.sync() } }
  func lock() throws(DiskError) { try disk.call(.lock, path) { () throws(DiskError) in try file.lock() } }
  func close() { file.close() }
}
