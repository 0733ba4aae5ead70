import DiskIO
import Synchronization

/// An open file of a ``SimulatedDisk``.
final class SimulatedFile: DiskFile {
  let path: String
  private let disk: SimulatedDisk
  private let inode: SimulatedInode
  private let epoch: Int
  private let holdsLock = Atomic(false)

  init(path: String, disk: SimulatedDisk, inode: SimulatedInode, epoch: Int) {
    self.path = path
    self.disk = disk
    self.inode = inode
    self.epoch = epoch
  }

  deinit { close() }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(DiskError) {
    let end = offset + bytes.count
    try change(.write) { state throws(DiskError) in
      let growth = end - self.inode.content.size
      if growth > 0 { try self.reserve(growth, .write, state) }
      self.inode.write(bytes, at: offset)
    }
  }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(DiskError) -> Int {
    let bytes = try change(.read, isChange: false) { _ throws(DiskError) in
      self.inode.content.read(buffer.count, at: offset)
    }
    buffer.copyBytes(from: bytes)
    return bytes.count
  }

  func size() throws(DiskError) -> Int {
    try disk.changing { _ throws(DiskError) in self.inode.content.size }
  }

  func truncate(to size: Int) throws(DiskError) { try resize(to: size, .resize) }

  func preallocate(_ size: Int) throws(DiskError) {
    if try self.size() < size { try resize(to: size, .reserve) }
  }

  func nextWritten(from offset: Int) throws(DiskError) -> Int? {
    try disk.changing { _ throws(DiskError) in offset < self.inode.content.keptCount ? offset : nil }
  }

  func sync() throws(DiskError) {
    try change(.sync) { state throws(DiskError) in
      state.syncCount += 1
      self.inode.sync()
    }
  }

  func lock() throws(DiskError) {
    guard !holdsLock.load(ordering: .relaxed) else { return }
    try change(.lock, isChange: false) { _ throws(DiskError) in
      guard !self.inode.isLocked else {
        throw DiskError(.lock, self.path, .locked(processID: 4711), systemText: "Resource temporarily unavailable")
      }
      self.inode.isLocked = true
    }
    holdsLock.store(true, ordering: .relaxed)
  }

  func close() {
    guard holdsLock.exchange(false, ordering: .relaxed) else { return }
    try? disk.changing { state throws(DiskError) in
      if self.epoch == state.epoch { self.inode.isLocked = false }
    }
  }

  private func resize(to size: Int, _ operation: DiskError.Operation) throws(DiskError) {
    try change(operation) { state throws(DiskError) in
      let growth = size - self.inode.content.size
      if growth > 0 { try self.reserve(growth, operation, state) }
      self.inode.resize(to: size)
    }
  }

  private func reserve(
    _ count: Int, _ operation: DiskError.Operation, _ state: SimulatedDisk.State
  ) throws(DiskError) {
    guard state.capacity == .max || state.used + count <= state.capacity else {
      throw DiskError(operation, path, .full, systemText: "No space left on device")
    }
  }

  private func change<Result: Sendable>(
    _ operation: DiskError.Operation, isChange: Bool = true,
    _ body: (inout SimulatedDisk.State) throws(DiskError) -> Result
  ) throws(DiskError) -> Result {
    try disk.changing { state throws(DiskError) in
      guard self.epoch == state.epoch else {
        throw DiskError(operation, self.path, .other, systemText: "Bad file descriptor")
      }
      try state.check(operation, self.path, isChange: isChange)
      return try body(&state)
    }
  }
}
