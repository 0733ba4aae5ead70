import Platform

/// The state of the data files of a member that runs on this machine. etcd's API and metrics don't reveal it.
struct MemberStorage: Sendable {
  /// The files that the member still has open, but that will be gone when it exits.
  var deletedPaths: [String] = []
  /// The data directory, if the database in it is not the one that the member has open.
  var replacedDirectory: String?
  /// The free bytes on the file systems of the database and the WAL.
  var freeForDatabase: Int64?
  var freeForWAL: Int64?
  /// The free inodes of whichever of these file systems has fewer.
  var freeInodes: Int64?
  /// Set only with `--local`, and only if space is short.
  var largeFiles: LargeFiles?

  var leastFree: Int64? { [freeForWAL, freeForDatabase].compactMap(\.self).min() }
}

extension MemberStorage {
  /// - Parameter configuredDirectory: the data directory that the member would use after a restart, if that is known.
  init(of process: ProcessDirectory, configuredDirectory: String? = nil) {
    let files = process.openFiles
    let databases = files.filter { $0.path.hasSuffix("/snap/db") }
    let logs = files.filter(\.isWAL)
    // Report a deletion only if all open files of a kind are deleted, because a replaced file stays open for a moment.
    deletedPaths = [databases, logs].filter { $0.allSatisfy(\.isDeleted) }.compactMap(\.first?.path)
    // A file that was moved out of a container's mounted directory has no path, so it may be the database too.
    let candidates = databases + files.filter(\.hasLeftContainer)
    func mayHaveOpenDatabase(in directory: String) -> Bool {
      if candidates.isEmpty { return true }  // Without evidence, assume that nothing was replaced.
      return candidates.contains { isSameFile($0.link, "\(directory)/member/snap/db") }
    }
    if let directory = process.dataDirectory, !mayHaveOpenDatabase(in: directory.link) {
      replacedDirectory = directory.path
    } else if let directory = configuredDirectory, access("\(directory)/member/snap/db", F_OK) == 0,
      !mayHaveOpenDatabase(in: directory)
    {
      // Check the host's path too, because a process in a container still sees the old directory after it is replaced.
      replacedDirectory = directory
    }
    freeForDatabase = databases.first?.freeBytes
    freeForWAL = logs.first?.freeBytes
    freeInodes = [databases, logs].compactMap(\.first?.freeInodes).min()
  }
}

extension ProcessDirectory.OpenFile {
  fileprivate var freeBytes: Int64? {
    var system = statvfs()
    // A file system without a size limit reports no blocks at all.
    guard statvfs(link, &system) == 0, system.f_blocks > 0 else { return nil }
    return Int64(saturating: Double(system.f_bavail) * Double(system.f_frsize))
  }

  fileprivate var freeInodes: Int64? {
    var system = statvfs()
    // A file system that creates inodes on demand, such as Btrfs, reports none at all.
    guard statvfs(link, &system) == 0, system.f_files > 0 else { return nil }
    return Int64(clamping: system.f_favail)
  }
}
