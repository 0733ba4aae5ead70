/// Detects whether a path still leads to the same file or directory. The file is kept open so that its inode isn't
/// reused, and therefore keeps its space after it is deleted.
public protocol PinnedFile: AnyObject, Sendable {
  var path: String { get }

  /// Whether the file was removed, moved or replaced. False if the path can't be examined, such as without permission.
  var isDisplaced: Bool { get }

  /// Whether the file has no name left, so that closing it frees its space.
  var isDeleted: Bool { get }

  /// The space on the file's file system; nil if that is unlimited or unknown.
  var space: DiskSpace? { get }
}

/// The space that is left on a file system.
public struct DiskSpace: Sendable {
  public var fileSystemID: Int
  /// The bytes that any user can fill.
  public var freeBytes: Double
  /// The bytes that this process can fill. For root, they include the file system's reserve.
  public var writableBytes: Double

  public init(fileSystemID: Int, freeBytes: Double, writableBytes: Double) {
    self.fileSystemID = fileSystemID
    self.freeBytes = freeBytes
    self.writableBytes = writableBytes
  }
}
