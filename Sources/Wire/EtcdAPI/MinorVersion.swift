/// The major and minor parts of a version, which determine compatibility: `3.5` for both `3.5.1` and `3.5.0-rc.1`.
public struct MinorVersion: Comparable, Sendable {
  public let major: Int
  public let minor: Int

  public init(major: Int, minor: Int) {
    self.major = major
    self.minor = minor
  }

  public init?(_ text: String) {
    let numbers = text.prefix { $0 != "-" && $0 != "+" }
    let parts = numbers.split(separator: ".", omittingEmptySubsequences: false).map { Int($0) }
    guard parts.count == 2 || parts.count == 3, !parts.contains(nil), let major = parts[0], let minor = parts[1]
    else { return nil }
    self.init(major: major, minor: minor)
  }

  /// The version as the Raft log stores a cluster version, such as `3.5.0`.
  public var text: String { "\(major).\(minor).0" }

  public static func < (one: MinorVersion, other: MinorVersion) -> Bool {
    (one.major, one.minor) < (other.major, other.minor)
  }
}

// Releases of etcd that changed a format or an output.
extension MinorVersion {
  public static let etcd35 = MinorVersion(major: 3, minor: 5)
  public static let etcd36 = MinorVersion(major: 3, minor: 6)
  public static let etcd37 = MinorVersion(major: 3, minor: 7)
}
