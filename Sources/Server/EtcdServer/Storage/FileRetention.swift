/// Which files a node keeps although it no longer needs them. They are the history for point-in-time recovery.
public struct FileRetention: Sendable {
  /// etcd's `--max-wals`, for which 0 means all. Its default of five would take 320 MB for the smallest store.
  public var walCount: Int?
  public var keepsEverything = false

  public init() {}

  var minimumSegmentCount: Int {
    if keepsEverything || walCount == 0 { return .max }
    return walCount ?? 1
  }
}
