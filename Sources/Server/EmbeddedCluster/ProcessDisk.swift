import DiskIO
import Platform
import Synchronization

/// The disk as seen by one simulated process. When the process ends, its files and locks are released, and any further
/// I/O by its threads fails.
final class ProcessDisk: Disk {
  private let disk: any Disk
  /// The open files; nil once the process has ended.
  private let files = Mutex<[ProcessFile.Reference]?>([])

  private let syncDelay: @Sendable () -> Duration?

  /// - Parameter syncDelay: returns the delay that is currently injected into each fsync.
  init(_ disk: any Disk, syncDelay: @escaping @Sendable () -> Duration? = { nil }) {
    self.disk = disk
    self.syncDelay = syncDelay
  }

  /// Ends the process: refuses further I/O, and closes each file after any call in progress on it.
  func end() {
    let open = files.withLock { $0.take() } ?? []
    for reference in open { reference.file?.close() }
  }

  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    try checkRunning(.open, path)
    let file = ProcessFile(try disk.open(path, access), syncDelay: syncDelay)
    let isEnded = files.withLock { files in
      if files == nil { return true }
      files!.removeAll { $0.file == nil }
      files!.append(ProcessFile.Reference(file: file))
      return false
    }
    if isEnded { file.close() }
    return file
  }

  func createDirectory(_ path: String) throws(DiskError) {
    try checkRunning(.createDirectory, path)
    try disk.createDirectory(path)
  }

  func list(_ path: String) throws(DiskError) -> [String] {
    try checkRunning(.list, path)
    return try disk.list(path)
  }

  func exists(_ path: String) throws(DiskError) -> Bool {
    try checkRunning(.open, path)
    return try disk.exists(path)
  }

  func rename(_ path: String, to newPath: String) throws(DiskError) {
    try checkRunning(.rename, path)
    try disk.rename(path, to: newPath)
  }

  func remove(_ path: String) throws(DiskError) {
    try checkRunning(.remove, path)
    try disk.remove(path)
  }

  func syncDirectory(_ path: String) throws(DiskError) {
    try checkRunning(.sync, path)
    try disk.syncDirectory(path)
  }

  func pin(_ path: String) throws(DiskError) -> (any PinnedFile)? { try disk.pin(path) }

  private func checkRunning(_ operation: DiskError.Operation, _ path: String) throws(DiskError) {
    if files.withLock({ $0 == nil }) { throw DiskError.ended(operation, path) }
  }
}

/// A file of a ``ProcessDisk``. Closing waits for a call in progress, because another file could reuse the descriptor.
final class ProcessFile: DiskFile {
  struct Reference: Sendable { weak var file: ProcessFile? }

  let path: String
  /// Nil once closed.
  private let file: Mutex<(any DiskFile)?>

  private let syncDelay: @Sendable () -> Duration?

  init(_ file: any DiskFile, syncDelay: @escaping @Sendable () -> Duration?) {
    self.syncDelay = syncDelay
    path = file.path
    self.file = Mutex(file)
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(DiskError) {
    try withOpenFile(.write) { file throws(DiskError) in try file.write(bytes, at: offset) }
  }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(DiskError) -> Int {
    try withOpenFile(.read) { file throws(DiskError) in try file.read(into: buffer, at: offset) }
  }

  func size() throws(DiskError) -> Int { try withOpenFile(.open) { file throws(DiskError) in try file.size() } }

  func truncate(to size: Int) throws(DiskError) {
    try withOpenFile(.resize) { file throws(DiskError) in try file.truncate(to: size) }
  }

  func preallocate(_ size: Int) throws(DiskError) {
    try withOpenFile(.reserve) { file throws(DiskError) in try file.preallocate(size) }
  }

  func nextWritten(from offset: Int) throws(DiskError) -> Int? {
    try withOpenFile(.read) { file throws(DiskError) in try file.nextWritten(from: offset) }
  }

  func sync() throws(DiskError) {
    // Sleep in short steps without holding the lock, so that removing the fault or closing the file ends the delay.
    let start = ContinuousClock.now
    while let delay = syncDelay(), .now < start + delay, file.withLock({ $0 != nil }) { usleep(1000) }
    try withOpenFile(.sync) { file throws(DiskError) in try file.sync() }
  }

  func lock() throws(DiskError) { try withOpenFile(.lock) { file throws(DiskError) in try file.lock() } }

  func close() { file.withLock { $0.take() }?.close() }

  private func withOpenFile<Result: Sendable>(
    _ operation: DiskError.Operation, _ body: (any DiskFile) throws(DiskError) -> Result
  ) throws(DiskError) -> Result {
    try file.withLock { file throws(DiskError) in
      guard let file else { throw DiskError.ended(operation, path) }
      return try body(file)
    }
  }
}

extension DiskError {
  fileprivate static func ended(_ operation: Operation, _ path: String) -> DiskError {
    DiskError(operation, path, .other, systemText: "Bad file descriptor")
  }
}
