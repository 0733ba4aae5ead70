import DiskIO
import Platform

/// Makes exports to the same local directory take turns, so that it never ends up with a mixture of their files.
package struct FolderLock {
  static let fileName = ".etch.lock"

  private let path: String
  private let descriptor: Int32

  /// Waits for the lock.
  ///
  /// - Parameter onWait: called once if another export holds the lock.
  package init(_ folder: String, onWait: () -> Void) async throws {
    path = "\(folder)/\(Self.fileName)"
    var hasWaited = false
    while true {
      if let descriptor = try Self.openLocked(path) {
        self.descriptor = descriptor
        return
      }
      if !hasWaited { onWait() }
      hasWaited = true
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  package func release() {
    unlink(path)
    close(descriptor)
  }

  private static func openLocked(_ path: String) throws(DiskError) -> Int32? {
    let descriptor = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw DiskError(.create, path, errno: errno) }
    // Ignore errors other than EWOULDBLOCK, so that an export still works on a file system without locks.
    let isHeldByOther = flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
    // Compare the inodes, because the previous holder may have removed the file since it was opened.
    var opened = stat()
    var named = stat()
    if !isHeldByOther, fstat(descriptor, &opened) == 0, stat(path, &named) == 0, opened.st_ino == named.st_ino {
      return descriptor
    }
    close(descriptor)
    return nil
  }
}
