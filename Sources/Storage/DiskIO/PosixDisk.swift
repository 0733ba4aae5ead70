import Platform

/// The file systems of this machine.
public struct PosixDisk: Disk {
  /// The owner of new files and directories; nil for the user of this process.
  private var owner: (user: uid_t, group: gid_t)?

  public init() {}

  /// Creates a disk for work in a data directory. When run as root, it gives new files to the directory's owner, so
  /// that the owner's server can still open them.
  public init(keepingOwnerOf folder: String) {
    var information = stat()
    guard geteuid() == 0 else { return }
    let exists = stat("\(folder)/member", &information) == 0 || stat(folder, &information) == 0
    guard exists, information.st_uid != 0 else { return }
    owner = (information.st_uid, information.st_gid)
  }

  /// Reads a whole file, which may also be a pipe.
  public func read(_ path: String, limit: SizeLimit) throws(DiskError) -> [UInt8] {
    if let bytes = SystemCalls.contents(of: path, limit: limit) { return bytes }
    if errno == EFBIG { throw DiskError(path, exceeds: limit) }
    throw DiskError(.open, path, errno: errno)
  }

  public func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    let flags =
      switch access {
      case .read: O_RDONLY
      case .update: O_RDWR
      case .create: O_RDWR | O_CREAT | O_TRUNC
      case .openOrCreate: O_RDWR | O_CREAT
      }
    if owner != nil, flags & O_CREAT != 0 {
      // Change the owner only of a newly created file. An existing name could be a link to any file that root owns.
      let created = retrying { systemOpen(path, flags | O_EXCL | O_CLOEXEC, 0o600) }
      if created >= 0 {
        giveToOwner(created)
        return PosixFile(path: path, descriptor: created)
      }
    }
    let descriptor = retrying { systemOpen(path, flags | O_CLOEXEC, 0o600) }
    guard descriptor >= 0 else {
      throw DiskError(flags & O_CREAT == 0 ? .open : .create, path, errno: errno)
    }
    return PosixFile(path: path, descriptor: descriptor)
  }

  public func createDirectory(_ path: String) throws(DiskError) {
    if makeOwnedDirectory(path) { return }
    let number = errno
    switch number {
    case EEXIST:
      guard isDirectory(path) else { throw DiskError(.createDirectory, path, errno: ENOTDIR) }
    case ENOENT where PosixDisk.folder(of: path) != path:
      try createDirectory(PosixDisk.folder(of: path))
      guard makeOwnedDirectory(path) || errno == EEXIST else {
        throw DiskError(.createDirectory, path, errno: errno)
      }
    default:
      throw DiskError(.createDirectory, path, errno: number)
    }
  }

  public func list(_ path: String) throws(DiskError) -> [String] {
    try entries(in: path).map(\.name)
  }

  /// The sorted names in a directory. `isKnownFile` is true for regular files, if the file system reports types.
  public func entries(in path: String) throws(DiskError) -> [(name: String, isKnownFile: Bool)] {
    guard let entries = SystemCalls.entries(in: path) else { throw DiskError(.list, path, errno: errno) }
    return entries.map { (name: String(decoding: $0.name, as: UTF8.self), isKnownFile: $0.isKnownFile) }
      .sorted { $0.name < $1.name }
  }

  /// The path with its symbolic links resolved; the path itself if nothing exists there.
  public static func resolvingSymlinks(_ path: String) -> String {
    guard let resolved = realpath(path, nil) else { return path }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  public func exists(_ path: String) throws(DiskError) -> Bool {
    var information = stat()
    if stat(path, &information) == 0 { return true }
    guard errno == ENOENT || errno == ENOTDIR else { throw DiskError(.open, path, errno: errno) }
    return false
  }

  public func rename(_ path: String, to newPath: String) throws(DiskError) {
    guard systemRename(path, newPath) == 0 else { throw DiskError(.rename, path, errno: errno) }
  }

  public func remove(_ path: String) throws(DiskError) {
    guard systemRemove(path) == 0 else { throw DiskError(.remove, path, errno: errno) }
  }

  public func syncDirectory(_ path: String) throws(DiskError) {
    let folder = try open(path, .read)
    defer { folder.close() }
    try folder.sync()
  }

  public func pin(_ path: String) throws(DiskError) -> (any PinnedFile)? { try PosixPinnedFile(path) }

  private func makeOwnedDirectory(_ path: String) -> Bool {
    guard mkdir(path, 0o700) == 0 else { return false }
    guard owner != nil else { return true }
    let folder = systemOpen(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC, 0)
    if folder >= 0 {
      giveToOwner(folder)
      close(folder)
    }
    return true
  }

  /// Changes a file's owner to `owner`. Failure is ignored, because some file systems and containers forbid this.
  private func giveToOwner(_ descriptor: Int32) {
    if let owner { _ = fchown(descriptor, owner.user, owner.group) }
  }

  func isDirectory(_ path: String) -> Bool {
    var information = stat()
    return stat(path, &information) == 0 && information.st_mode & S_IFMT == S_IFDIR
  }
}

// Wrappers for the C functions that PosixDisk's methods of the same names shadow.
private func systemOpen(_ path: String, _ flags: Int32, _ mode: mode_t) -> Int32 { open(path, flags, mode) }
private func systemRename(_ path: String, _ newPath: String) -> Int32 { rename(path, newPath) }
private func systemRemove(_ path: String) -> Int32 { remove(path) }

/// Repeats a system call that was interrupted by a signal.
func retrying<Result: FixedWidthInteger>(_ call: () -> Result) -> Result {
  while true {
    let result = call()
    if result != -1 || errno != EINTR { return result }
  }
}
