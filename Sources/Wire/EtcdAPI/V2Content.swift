/// The parts of a data directory that hold client keys from etcd's v2 store. etcd 3.6 and later refuse such data.
public struct V2Content: OptionSet, Sendable {
  public let rawValue: Int

  public init(rawValue: Int) { self.rawValue = rawValue }

  /// The newest `member/snap/*.snap` file.
  public static let snapshot = V2Content(rawValue: 1)
  /// The log entries after that snapshot.
  public static let log = V2Content(rawValue: 2)
}
