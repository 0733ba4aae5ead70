import Essentials
import EtcdAPI

/// Chooses how many values to read at once. The count starts small, and then adapts to the size of the values.
package struct ValueBatch {
  private static let bounds = 16...4096
  private static let bytes = 1 << 20  // The target size of a batch. The count grows at most fourfold at a time.

  package private(set) var count = bounds.lowerBound

  package init() {}

  package mutating func learn(from found: some Collection<KeyValue>) {
    let size = found.reduce(1) { $0 + $1.value.count }
    count = max(Self.bounds.lowerBound, min(found.count * Self.bytes / size, count * 4, Self.bounds.upperBound))
  }
}
