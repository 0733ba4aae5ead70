import Essentials
import EtcdAPI

/// The number of known keys whose values are read at once. It begins small, because values may be large, and then
/// follows their size.
package struct ValueBatch {
  private static let bounds = 16...4096
  private static let bytes = 1 << 20

  package private(set) var count = bounds.lowerBound

  package init() {}

  package mutating func learn(from found: some Collection<KeyValue>) {
    let size = found.reduce(1) { $0 + $1.value.count }
    count = max(Self.bounds.lowerBound, min(found.count * Self.bytes / size, count * 4, Self.bounds.upperBound))
  }
}
