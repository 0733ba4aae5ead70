/// Where a data directory has keys that clients wrote to etcd's v2 store. Releases from 3.6 on refuse such a directory.
public struct V2Content: OptionSet, Sendable {
  public let rawValue: Int

  public init(rawValue: Int) { self.rawValue = rawValue }

  /// In the last file `member/snap/*.snap`.
  public static let snapshot = V2Content(rawValue: 1)
  /// In the entries of the log after it.
  public static let log = V2Content(rawValue: 2)
}
