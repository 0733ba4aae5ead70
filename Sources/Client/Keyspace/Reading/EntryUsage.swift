import Essentials

/// The keys of an entry in a directory, added up.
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
    count = count + other.count
    keyBytes = keyBytes + other.keyBytes
    valueBytes = valueBytes + other.valueBytes
  }
}
