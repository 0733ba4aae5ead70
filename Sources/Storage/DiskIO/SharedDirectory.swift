import Platform

/// Guards against "planted" entries: files or links that another user creates in a directory such as /tmp, under a name
/// that this process is about to write. Linux's `protected_regular` and `protected_symlinks` use the same rule, but
/// don't cover replacing a file.
public enum SharedDirectory {
  private static let linkLimit = 40

  /// True if the entry is in a shared, sticky directory, and belongs to neither this user nor the directory's owner.
  public static func isPlanted(_ path: String) -> Bool {
    var entry = stat()
    return lstat(path, &entry) == 0 && isPlanted(path, by: entry.st_uid)
  }

  static func isPlanted(_ path: String, by user: uid_t) -> Bool {
    var directory = stat()
    guard user != geteuid(), stat(PosixDisk.folder(of: path), &directory) == 0 else { return false }
    let isSticky = directory.st_mode & mode_t(S_ISVTX) != 0
    let isWritableByOthers = directory.st_mode & 0o022 != 0
    return isSticky && isWritableByOthers && user != directory.st_uid
  }

  /// The entry to which a path leads, which need not exist. A planted link is not followed.
  public static func followingLinks(_ path: String) throws(DiskError) -> String {
    var current = path
    for _ in 0..<linkLimit {
      var entry = stat()
      guard lstat(current, &entry) == 0, entry.st_mode & S_IFMT == S_IFLNK, !isPlanted(current, by: entry.st_uid) else {
        return current
      }
      let target = String(unsafeUninitializedCapacity: Int(PATH_MAX)) { buffer in
        buffer.withMemoryRebound(to: CChar.self) { max(0, readlink(current, $0.baseAddress!, $0.count)) }
      }
      current = target.hasPrefix("/") ? target : "\(PosixDisk.folder(of: current))/\(target)"
    }
    throw DiskError(.create, path, errno: ELOOP)
  }
}
