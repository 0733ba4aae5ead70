import CPlatform
import Platform

/// Detects whether a path still leads to the same file or directory. The file is kept open so its inode isn't reused.
public final class PinnedFile: Sendable {
  public let path: String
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

  /// The space that is left on the file's file system; nil if that is unlimited or unknown.
  public var freeBytes: Double? {
    var system = statvfs()
    guard fstatvfs(descriptor, &system) == 0, system.f_blocks > 0 else { return nil }
    return Double(system.f_bavail) * Double(system.f_frsize)
  }

  /// Whether the file was removed, moved or replaced. False if the path can't be examined, such as without permission.
  public var isDisplaced: Bool {
    var device = dev_t()
    var inode = ino_t()
    guard etch_file_identity(path, &device, &inode) == 0 else { return errno == ENOENT || errno == ENOTDIR }
    if (device, inode) == identity { return false }
    // Also compare with the open file, because an overlay file system may renumber a file when it is first changed.
    var opened = stat()
    return fstat(descriptor, &opened) != 0 || (device, inode) != (opened.st_dev, opened.st_ino)
  }
}
