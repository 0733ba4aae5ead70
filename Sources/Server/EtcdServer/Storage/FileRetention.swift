/// Which files a node keeps although it no longer needs them. They are the history for point-in-time recovery.
public struct FileRetention: Sendable {
  /// etcd's `--max-wals`; 0 keeps all files. Nil keeps one file, because etcd's default of five takes at least 320 MB.
  public var walCount: Int?
  public var keepsEverything = false  // If true, no old WAL, `.snap` or temporary file is deleted, even on a full disk.

  public init() {}

  /// The number of WAL files to keep while the disk has room.
  var minimumSegmentCount: Int {
    if keepsEverything { return .max }
    guard let walCount else { return 1 }
    return walCount == 0 ? .max : walCount
  }
}
