import Platform

/// Detects a server's file locks without disturbing it. A file that can't be opened counts as unlocked.
enum FileLockProbe {
  /// Asks the kernel instead of trying the lock, because a starting server fails if it finds the lock taken.
  static func hasRecordLock(_ path: String) -> Bool {
    test(path) { descriptor in
      var range = flock()
      range.l_type = Int16(F_WRLCK)
      range.l_whence = Int16(SEEK_SET)
      return fcntl(descriptor, F_GETLK, &range) == 0 && range.l_type != Int16(F_UNLCK)
    }
  }

  /// Linux has no call to query this kind of lock. Taking it for a moment is harmless, because etcd waits for it.
  static func hasDatabaseLock(_ path: String) -> Bool {
    test(path) { descriptor in
      guard flock(descriptor, LOCK_SH | LOCK_NB) == 0 else { return errno == EWOULDBLOCK }
      flock(descriptor, LOCK_UN)
      return false
    }
  }

  private static func test(_ path: String, _ isLocked: (Int32) -> Bool) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return isLocked(descriptor)
  }
}
