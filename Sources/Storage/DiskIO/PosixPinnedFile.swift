import CPlatform
import Platform

/// A pinned file or directory of the system.
final class PosixPinnedFile: PinnedFile {
  let path: String
  private let descriptor: Int32
  private let identity: (dev_t, ino_t)

  init(_ path: String) throws(DiskError) {
    var status = stat()
    guard stat(path, &status) == 0 else { throw DiskError(.open, path, errno: errno) }
    let descriptor = retrying { open(path, O_RDONLY | O_CLOEXEC) }
    guard descriptor >= 0 else { throw DiskError(.open, path, errno: errno) }
    self.path = path
    self.descriptor = descriptor
    identity = (status.st_dev, status.st_ino)
  }

  deinit { close(descriptor) }

  var space: DiskSpace? {
    var system = statvfs()
    guard fstatvfs(descriptor, &system) == 0, system.f_blocks > 0 else { return nil }
    let blockSize = Double(system.f_frsize)
    let writableBlocks = geteuid() == 0 ? system.f_bfree : system.f_bavail
    return DiskSpace(
      fileSystemID: Int(truncatingIfNeeded: identity.0), freeBytes: Double(system.f_bavail) * blockSize,
      writableBytes: Double(writableBlocks) * blockSize)
  }

  var isDeleted: Bool {
    var status = stat()
    return fstat(descriptor, &status) == 0 && status.st_nlink == 0
  }

  var isDisplaced: Bool {
    var device = dev_t()
    var inode = ino_t()
    guard etch_file_identity(path, &device, &inode) == 0 else { return errno == ENOENT || errno == ENOTDIR }
    if (device, inode) == identity { return false }
    // Also compare with the open file, because an overlay file system may renumber a file when it is first changed.
    var opened = stat()
    return fstat(descriptor, &opened) != 0 || (device, inode) != (opened.st_dev, opened.st_ino)
  }
}
