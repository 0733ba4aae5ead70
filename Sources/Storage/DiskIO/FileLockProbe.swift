import Platform

/// Detects a server's file locks without disturbing it. A file that can't be opened counts as unlocked.
package enum FileLockProbe {
  /// A file that shows that a `member` directory is in use; nil if there is none. A running etch locks its lock file,
  /// and a running etcd locks its database. Both lock their WAL.
  package static func lockedFile(inMemberDirectory member: String) -> String? {
    let lockFile = "\(member)/lock"
    if hasRecordLock(lockFile) { return lockFile }
    if let path = lockedFile(inWALDirectory: "\(member)/wal") { return path }
    // Also check the database, because the member may keep its WAL elsewhere.
    let database = "\(member)/snap/db"
    return hasDatabaseLock(database) ? database : nil
  }

  package static func lockedFile(inWALDirectory directory: String) -> String? {
    let names = (try? PosixDisk().list(directory)) ?? []
    return names.filter { $0.hasSuffix(".wal") }.map { "\(directory)/\($0)" }.first(where: hasRecordLock)
  }

  /// True for the database or a WAL file of a running member. The path must also look like that of a member's file. A
  /// lock alone proves nothing, because a script may lock its own output file.
  package static func belongsToRunningMember(_ path: String) -> Bool {
    let directory = PosixDisk.folder(of: path)
    if path.hasSuffix(".wal") { return lockedFile(inWALDirectory: directory) != nil }
    guard path.hasSuffix("/snap/db") else { return false }
    let member = PosixDisk.folder(of: directory)
    guard member.hasSuffix("/member") || PosixDisk().isDirectory("\(member)/wal") else { return false }
    return lockedFile(inMemberDirectory: member) != nil
  }

  /// Whether a file has an `fcntl` lock. This only queries the lock: taking it could make a starting server fail.
  private static func hasRecordLock(_ path: String) -> Bool {
    probe(path) { descriptor in
      var range = flock()
      range.l_type = Int16(F_WRLCK)
      range.l_whence = Int16(SEEK_SET)
      return fcntl(descriptor, F_GETLK, &range) == 0 && range.l_type != Int16(F_UNLCK)
    }
  }

  /// Whether a file has an exclusive `flock` lock. Linux can't query such a lock, so this takes it briefly. That is
  /// harmless, because etcd waits for the lock.
  private static func hasDatabaseLock(_ path: String) -> Bool {
    probe(path) { descriptor in
      guard flock(descriptor, LOCK_SH | LOCK_NB) == 0 else { return errno == EWOULDBLOCK }
      flock(descriptor, LOCK_UN)
      return false
    }
  }

  private static func probe(_ path: String, _ isLocked: (Int32) -> Bool) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return isLocked(descriptor)
  }
}
