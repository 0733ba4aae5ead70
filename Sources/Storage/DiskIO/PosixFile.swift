import Platform
import Synchronization

/// An open file of the system. Reads and writes may come from several threads.
final class PosixFile: DiskFile {
  let path: String
  /// -1 when closed.
  private let descriptor: Atomic<Int32>

  init(path: String, descriptor: Int32) {
    self.path = path
    self.descriptor = Atomic(descriptor)
  }

  deinit { close() }

  private var openDescriptor: Int32 { descriptor.load(ordering: .relaxed) }

  /// Whether an error means that the file system lacks an operation. Only on Darwin do the first two differ.
  private static func isUnsupported(_ number: Int32) -> Bool { [ENOTSUP, EOPNOTSUPP, ENOTTY, EINVAL].contains(number) }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(DiskError) {
    var done = 0
    while done < bytes.count {
      let written = retrying {
        pwrite(openDescriptor, bytes.baseAddress! + done, bytes.count - done, off_t(offset + done))
      }
      guard written > 0 else { throw DiskError(.write, path, errno: written == 0 ? ENOSPC : errno) }
      done += written
    }
  }

  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(DiskError) -> Int {
    var done = 0
    while done < buffer.count {
      let count = retrying {
        pread(openDescriptor, buffer.baseAddress! + done, buffer.count - done, off_t(offset + done))
      }
      guard count >= 0 else { throw DiskError(.read, path, errno: errno) }
      if count == 0 { break }
      done += count
    }
    return done
  }

  func size() throws(DiskError) -> Int {
    var information = stat()
    guard fstat(openDescriptor, &information) == 0 else { throw DiskError(.open, path, errno: errno) }
    return Int(information.st_size)
  }

  func truncate(to size: Int) throws(DiskError) {
    guard retrying({ ftruncate(openDescriptor, off_t(size)) }) == 0 else {
      throw DiskError(.resize, path, errno: errno)
    }
  }

  func preallocate(_ size: Int) throws(DiskError) {
    #if os(Linux)
      let oldSize = try self.size()
      var number = posix_fallocate(openDescriptor, 0, off_t(size))
      // XFS wants free space for the whole range, even for the part that the file has already.
      if number == ENOSPC, oldSize > 0, size > oldSize {
        number = posix_fallocate(openDescriptor, off_t(oldSize), off_t(size - oldSize))
      }
      guard number == 0 else {
        try? truncate(to: oldSize)  // ext4 keeps the blocks that it got before it ran out, which fills the disk.
        throw DiskError(.reserve, path, errno: number)
      }
    #else
      if try self.size() < size { try truncate(to: size) }
    #endif
  }

  func nextWritten(from offset: Int) throws(DiskError) -> Int? {
    #if os(Linux)
      let seekData: Int32 = 3  // SEEK_DATA
    #else
      let seekData: Int32 = 4  // SEEK_DATA on Darwin
    #endif
    let found = lseek(openDescriptor, off_t(offset), seekData)
    if found >= 0 { return Int(found) }
    let number = errno
    if number == ENXIO { return nil }
    guard Self.isUnsupported(number) else { throw DiskError(.read, path, errno: number) }
    return try offset < size() ? offset : nil  // Without SEEK_DATA, assume no holes.
  }

  func sync() throws(DiskError) {
    #if os(Linux)
      let result = retrying { fdatasync(openDescriptor) }
    #else
      // Use F_FULLFSYNC, because Darwin's fsync leaves the data in the drive's cache.
      var result = retrying { fcntl(openDescriptor, F_FULLFSYNC) }
      // Fall back to fsync only if F_FULLFSYNC is unsupported, as on SMB shares, so that no I/O error is hidden.
      if result != 0, Self.isUnsupported(errno) { result = retrying { fsync(openDescriptor) } }
    #endif
    guard result == 0 else { throw DiskError(.sync, path, errno: errno) }
  }

  func lock() throws(DiskError) {
    if Self.setLock(true, on: openDescriptor) == 0 { return }
    var error = DiskError(.lock, path, errno: errno)
    if case .locked = error.reason { error.reason = .locked(processID: likelyLockHolder()) }
    throw error
  }

  func close() {
    let oldDescriptor = descriptor.exchange(-1, ordering: .relaxed)
    guard oldDescriptor >= 0 else { return }
    // Unlock explicitly: a child process holds a copy of the descriptor until it execs, which would keep the lock.
    _ = Self.setLock(false, on: oldDescriptor)
    // Everything important was synced before, so an error here doesn't matter.
    _ = systemClose(oldDescriptor)
  }

  private static func setLock(_ isLocked: Bool, on descriptor: Int32) -> Int32 {
    #if os(Linux)
      // Use fcntl, as etcd does for its log, because fcntl and flock locks don't exclude each other.
      var range = Glibc.flock()
      range.l_type = Int16(isLocked ? F_WRLCK : F_UNLCK)
      range.l_whence = Int16(SEEK_SET)
      let setOpenFileLock: Int32 = 37  // F_OFD_SETLK
      return retrying { fcntl(descriptor, setOpenFileLock, &range) }
    #else
      return retrying { flock(descriptor, isLocked ? LOCK_EX | LOCK_NB : LOCK_UN) }
    #endif
  }

  /// Finds another process that has this file open, since the kernel doesn't report the lock's owner.
  private func likelyLockHolder() -> Int? {
    guard let own = ProcessDirectory.own.openFile(openDescriptor) else { return nil }
    let holder = ProcessDirectory.allIDs.first { id in
      ProcessDirectory(id: id).openFiles.contains { file in
        guard file.path == own.path, !file.isDeleted else { return false }
        let isOwnDescriptor = id == getpid() && file.descriptor == own.descriptor
        return !isOwnDescriptor
      }
    }
    return holder.map { Int($0) }
  }
}

// A wrapper for the C function that PosixFile's `close` method shadows.
private func systemClose(_ descriptor: Int32) -> Int32 { close(descriptor) }
