import Essentials

/// The number and total size of the keys under one entry of a directory.
package struct EntryUsage: Sendable, Equatable {
  /// A key, or a directory with its slash.
  package var name: Data
  package var count = 0
  package var keyBytes = 0
  package var valueBytes = 0

  package init(name: Data, count: Int = 0) {
    self.name = name
    self.count = count
  }

  package mutating func add(_ other: EntryUsage) {
    count += other.count
    keyBytes += other.keyBytes
    valueBytes += other.valueBytes
  }
}
