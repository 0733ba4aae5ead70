/// A new file that is removed when nothing refers to it any more, unless it was renamed.
public final class TemporaryFile: Sendable {
  public let file: any DiskFile
  private let disk: any Disk

  /// - Parameter path: must not be reused while this object exists, because `deinit` removes whatever is there.
  public init(at path: String, on disk: any Disk) throws(DiskError) {
    file = try disk.open(path, .create)
    self.disk = disk
  }

  deinit { try? disk.remove(file.path) }
}
