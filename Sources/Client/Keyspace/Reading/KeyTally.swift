import Essentials

/// Summarises any number of keys in a few lines, so that keys selected by mistake stand out. The keys are grouped by
/// the entries of their common directory.
///
///     /app/1 … /app/900   /app2/y   /apple/a   /apple/b         /app/ 900    /app2/y    /apple/ 2
package struct KeyTally: Sendable {
  /// A key, or a directory with the number of its keys.
  package struct Entry: Sendable, Equatable {
    package var name: Data
    package var count = 1
    /// The first key of the entry.
    package var key: Data
  }

  /// The number of entries kept at each end. Keys selected by mistake sort there: `/app-x` < `/app/…` < `/apple`.
  package static let keptAtEachEnd = 3
  private static let linesMax = 2 * keptAtEachEnd + 1

  package private(set) var count = 0
  /// The number of keys in the entries that were dropped from the middle.
  package private(set) var omittedKeyCount = 0
  private var firstKeys: [Data] = []  // Up to `linesMax` keys, in the order of their addition.
  private var directory = Data()  // The deepest directory that contains all keys.
  private var grouped: [Entry] = []

  package init() {}

  /// The entries in key order. If there are only a few keys, each is an entry of its own.
  package var entries: [Entry] {
    isComplete ? firstKeys.sorted { $0.lexicographicallyPrecedes($1) }.map { Entry(name: $0, key: $0) } : grouped
  }

  /// True if the entries name every key.
  package var isComplete: Bool { count <= Self.linesMax }

  package mutating func add(_ key: Data) {
    if count == 0 || !key.starts(with: directory) { widen(to: key) }
    if count < Self.linesMax { firstKeys.append(key) }
    count += 1
    let name = DirectoryPath.entry(of: key, below: directory).name
    let position = grouped.firstIndex { !$0.name.lexicographicallyPrecedes(name) } ?? grouped.count
    if position < grouped.count, grouped[position].name == name {
      grouped[position].count += 1
      return
    }
    grouped.insert(Entry(name: name, key: key), at: position)
    // Once entries have been dropped, their count takes one of the lines.
    while grouped.count > (omittedKeyCount == 0 ? Self.linesMax : Self.linesMax - 1) {
      omittedKeyCount += grouped.remove(at: Self.keptAtEachEnd).count
    }
  }

  /// Moves up to the directory that also contains this key. All earlier keys are in one of its entries.
  private mutating func widen(to key: Data) {
    let previousDirectory = directory
    let shared = count == 0 ? key : key.prefix(zip(key, directory).prefix { $0 == $1 }.count)
    directory = shared.lastIndex(of: DirectoryPath.separator).map { Data(shared[...$0]) } ?? Data()
    // Keys are grouped in the same way below `/` and at the top level, so that move needs no regrouping.
    guard let firstKey = firstKeys.first, previousDirectory != Data([DirectoryPath.separator]) else { return }
    grouped = [Entry(name: DirectoryPath.entry(of: firstKey, below: directory).name, count: count, key: firstKey)]
    omittedKeyCount = 0
  }
}
