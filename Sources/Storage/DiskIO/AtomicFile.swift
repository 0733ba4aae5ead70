import Platform

/// The new contents of a file, which replace the old contents in one step. Without ``commit(isDurable:)``, they are
/// discarded. If several processes write the same file, the last to commit wins.
///
/// Where the file system allows it, the contents have no name until they are complete, so not even SIGKILL leaves a
/// partial file. Elsewhere they are in a hidden file that `deinit` removes, so release the object on a signal.
public final class AtomicFile {
  /// The new contents. Errors name the destination.
  public let contents: any DiskFile
  private let descriptor: Int32
  private let destination: String
  private let temporaryPath: String
  private let rightsIfNew: AccessRights?
  /// Whether users other than the owner and the group keep their permissions on a replaced file.
  public var keepsRightsOfOthers = true
  private var temporaryPathExists: Bool
  private var appendedSize = 0

  /// Starts writing the file at `path`. An existing file keeps its ``AccessRights``, and symbolic links keep pointing
  /// to it. Another user's file or link in a shared directory such as /tmp is replaced as if it didn't exist.
  ///
  /// - Parameter rightsIfNew: nil makes a new file readable only by its owner.
  public convenience init(_ path: String, rightsIfNew: AccessRights? = nil) throws(DiskError) {
    try self.init(path, rightsIfNew: rightsIfNew, prefersUnnamedFile: true)
  }

  init(_ path: String, rightsIfNew: AccessRights?, prefersUnnamedFile: Bool) throws(DiskError) {
    try Self.checkDestination(path)
    let destination = try SharedDirectory.followingLinks(path)
    // Refuse a path such as /dev/fd/3 if it links to a deleted file, which has no name to replace.
    if access(path, F_OK) == 0, access(destination, F_OK) != 0 { throw DiskError(.create, path, errno: errno) }
    let folder = PosixDisk.folder(of: destination)
    let temporaryPath = "\(folder)/.etch-\(String(UInt64.random(in: 0 ... .max), radix: 16)).part"
    let unnamed = prefersUnnamedFile ? Self.openUnnamedFile(in: folder) : nil
    let descriptor = unnamed ?? retrying { open(temporaryPath, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600) }
    guard descriptor >= 0 else { throw DiskError(.create, path, errno: errno) }
    self.descriptor = descriptor
    self.destination = destination
    self.temporaryPath = temporaryPath
    self.rightsIfNew = rightsIfNew
    temporaryPathExists = unnamed == nil
    contents = PosixFile(path: path, descriptor: descriptor)
  }

  deinit {
    if temporaryPathExists { unlink(temporaryPath) }
  }

  /// Throws if it is clear, without writing anything, that no file can be created at the path.
  public static func checkDestination(_ path: String) throws(DiskError) {
    if path.isEmpty { throw DiskError(.create, "''", .notAFileName, systemText: "the file name is empty") }
    if path.hasSuffix("/") || PosixDisk().isDirectory(path) {
      throw DiskError(.create, path, .notAFileName, systemText: SystemCalls.errorText(EISDIR))
    }
    var status = stat()
    let folder = PosixDisk.folder(of: try SharedDirectory.followingLinks(path))
    guard stat(folder, &status) == 0 else { throw DiskError(.create, path, errno: errno) }
  }

  public func append(_ bytes: [UInt8]) throws(DiskError) {
    try contents.write(bytes, at: appendedSize)
    appendedSize += bytes.count
  }

  /// Puts the new contents in place.
  ///
  /// - Parameter isDurable: false is much faster for many small files, but a power failure may then lose the new
  ///   contents. A replaced file still has either its old or its new contents.
  public func commit(isDurable: Bool = true) throws(DiskError) {
    var oldRights = AccessRights(of: destination)
    if !keepsRightsOfOthers { oldRights?.mode &= 0o770 }
    let replacesFile = oldRights != nil
    // Always sync before replacing a file. Otherwise a power failure could lose both the old and the new contents.
    if isDurable || replacesFile { try contents.sync() }
    if !temporaryPathExists {
      // Give the unnamed file its temporary name first, because `linkat` can't replace the destination.
      guard linkat(AT_FDCWD, "/proc/self/fd/\(descriptor)", AT_FDCWD, temporaryPath, AT_SYMLINK_FOLLOW) == 0 else {
        throw DiskError(.create, contents.path, errno: errno)
      }
      temporaryPathExists = true
    }
    (oldRights ?? rightsIfNew)?.apply(to: descriptor)
    guard rename(temporaryPath, destination) == 0 else { throw DiskError(.replace, contents.path, errno: errno) }
    temporaryPathExists = false
    contents.close()
    guard isDurable else { return }
    do {
      try PosixDisk().syncDirectory(PosixDisk.folder(of: destination))
    } catch {
      // Tolerate a directory that the user may write to but not list, because it can't be opened for syncing.
      guard error.operation == .open, error.reason == .notPermitted else { throw error }
    }
  }

  private static func openUnnamedFile(in folder: String) -> Int32? {
    #if os(Linux)
      guard access("/proc/self/fd", X_OK) == 0 else { return nil }
      // O_TMPFILE, which Swift doesn't import.
      let unnamedFile: Int32 = 0o20000000 | O_DIRECTORY
      let descriptor = retrying { open(folder, unnamedFile | O_RDWR | O_CLOEXEC, 0o600) }
      return descriptor >= 0 ? descriptor : nil
    #else
      return nil
    #endif
  }
}
