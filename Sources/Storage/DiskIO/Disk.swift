import Platform

/// The file operations of the whole program, so that tests can replace the disk.
///
/// Callers must make changes durable themselves: ``DiskFile/sync()`` for the contents of a file, ``syncDirectory(_:)``
/// for names.
///
///     write    -> sync              the contents survive a crash
///     create   -> syncDirectory     the name survives a crash
///     rename   -> syncDirectory     the new name survives; an earlier crash leaves the old or the new one
public protocol Disk: Sendable {
  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile

  /// Creates a directory and its parents, readable only by the owner. Does nothing if it exists.
  func createDirectory(_ path: String) throws(DiskError)

  /// The names in a directory, sorted by their bytes, without `.` and `..`.
  func list(_ path: String) throws(DiskError) -> [String]

  /// Whether a file or directory exists.
  func exists(_ path: String) throws(DiskError) -> Bool

  /// Renames a file or directory atomically, replacing an existing file.
  func rename(_ path: String, to newPath: String) throws(DiskError)

  /// Removes a file or an empty directory.
  func remove(_ path: String) throws(DiskError)

  /// Makes creations, renames and removals in this directory durable.
  func syncDirectory(_ path: String) throws(DiskError)

  /// Records which file or directory is at a path, to detect later whether it was moved or replaced. Returns nil for a
  /// disk that no other process can change.
  func pin(_ path: String) throws(DiskError) -> (any PinnedFile)?
}

public enum FileAccess: Sendable {
  /// For reading. The file must exist.
  case read
  /// For reading and writing. The file must exist.
  case update
  /// For reading and writing. The file is created, readable only by the owner, or emptied if it exists.
  case create
  /// For reading and writing. The file is created if it doesn't exist.
  case openOrCreate
}

/// An open file. Offsets and sizes are in bytes. It closes itself when it is no longer referenced.
public protocol DiskFile: AnyObject, Sendable {
  var path: String { get }

  /// Writes all bytes at an offset, extending the file as needed.
  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(DiskError)

  /// Reads until the buffer is full or the file ends.
  /// - Returns: the number of bytes read.
  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int) throws(DiskError) -> Int

  func size() throws(DiskError) -> Int

  /// Shortens the file, or extends it with zeros.
  func truncate(to size: Int) throws(DiskError)

  /// Reserves space up to `size` and extends the file to it; the new bytes read as zeros. On a file system that can't
  /// reserve space, it only extends the file. After a failure, the file has its old size.
  func preallocate(_ size: Int) throws(DiskError)

  /// Skips a hole, like `SEEK_DATA`: returns the first position at or after `offset` that may have been written. The
  /// skipped bytes read as zeros. Returns nil if the rest of the file was never written.
  func nextWritten(from offset: Int) throws(DiskError) -> Int?

  /// Makes everything written so far, and the size, durable (fdatasync).
  func sync() throws(DiskError)

  /// Locks the file until it is closed. If another process holds the lock, throws at once and names that process.
  func lock() throws(DiskError)

  /// Closes the file and releases its lock. Later calls fail.
  func close()
}

extension DiskFile {
  public func write(_ bytes: [UInt8], at offset: Int) throws(DiskError) {
    var failure: DiskError?
    bytes.withUnsafeBytes { buffer in
      do throws(DiskError) { try write(buffer, at: offset) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  /// Reads up to `count` bytes from an offset, fewer if the file ends before.
  public func read(_ count: Int, at offset: Int) throws(DiskError) -> [UInt8] {
    var failure: DiskError?
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
      do throws(DiskError) {
        initialized = try read(into: UnsafeMutableRawBufferPointer(buffer), at: offset)
      } catch { failure = error }
    }
    if let failure { throw failure }
    return bytes
  }
}

extension Disk {
  public func pin(_ path: String) throws(DiskError) -> (any PinnedFile)? { nil }

  /// The space on the file system of a path; nil if it is unlimited or unknown.
  public func space(at path: String) -> DiskSpace? { (try? pin(path))?.space }

  /// Reads a whole file.
  public func read(_ path: String, limit: SizeLimit) throws(DiskError) -> [UInt8] {
    let file = try open(path, .read)
    defer { file.close() }
    let size = try file.size()
    guard size <= limit.bytes else { throw DiskError(path, exceeds: limit) }
    return try file.read(size, at: 0)
  }

  /// Replaces a file atomically: after a crash it has the old or the new contents.
  public func replace(_ path: String, with bytes: [UInt8]) throws(DiskError) {
    let temporary = path + ".tmp"
    let file = try open(temporary, .create)
    try file.write(bytes, at: 0)
    try file.sync()
    file.close()
    try rename(temporary, to: path)
    try syncDirectory(Self.folder(of: path))
  }

  /// The parent directory of a path; `.` for a bare name.
  public static func folder(of path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }
}
