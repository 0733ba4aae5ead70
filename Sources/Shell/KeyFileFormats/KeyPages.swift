import Essentials
import EtcdAPI
import Keyspace

/// What a source of keys contained, which explains why it may have yielded no keys.
package enum SourceContent {
  /// Not a single line.
  case nothing
  /// An empty map or list. This is also the default for sources that aren't text, such as a store or a folder.
  case empty
  /// Anything else, even if no keys were found in it.
  case text
}

/// Keys that come a page at a time.
package protocol KeyPages {
  /// The time to live of each lease read so far, in seconds.
  var leaseTTLs: [Int64: Int64] { get }
  /// True if it is certain that the keys ascend, so that none comes twice.
  var isAscending: Bool { get }
  var content: SourceContent { get }
  /// The names that the source skipped, such as hidden files, each with a final slash. Their contents are unknown.
  var skipped: [Data] { get }
  /// The directories of Git submodules that are not checked out.
  var missingSubmodules: [Data] { get }
  /// True for a valid file without entries, such as `{}` or only comments, but false for a blank file.
  var isExplicitlyEmpty: Bool { get }
  /// True if the last line has no newline, and nothing else shows that the text is complete. Known at the end.
  var mayBeTruncated: Bool { get }
  /// The keys with a lease whose time to live the source lacks, if they are known before the first page is read.
  var leasedWithoutTTL: [KeyValue] { get }

  /// Returns the next keys; nil at the end.
  mutating func next() async throws -> [KeyValue]?
}

extension KeyPages {
  package var content: SourceContent { .empty }
  package var skipped: [Data] { [] }
  package var missingSubmodules: [Data] { [] }
  package var isExplicitlyEmpty: Bool { false }
  package var mayBeTruncated: Bool { false }
  package var leasedWithoutTTL: [KeyValue] { [] }
}

/// Sorted keys in memory. If a key occurs twice, the last value wins.
package struct InMemoryKeys: KeyPages {
  private var rest: ArraySlice<KeyValue>
  package let leaseTTLs: [Int64: Int64] = [:]
  package let isAscending = true
  package let skipped: [Data]
  package let missingSubmodules: [Data]

  package init(_ keys: [KeyValue], skipped: [Data] = [], missingSubmodules: [Data] = []) {
    self.missingSubmodules = missingSubmodules
    self.skipped = skipped
    if keys.indices.dropFirst().allSatisfy({ keys[$0 - 1].key.lexicographicallyPrecedes(keys[$0].key) }) {
      rest = keys[...]
      return
    }
    // The sort is stable, so duplicate keys keep their order.
    let sorted = keys.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    let lastOccurrences = sorted.indices.filter { $0 + 1 == sorted.count || sorted[$0].key != sorted[$0 + 1].key }
    rest = lastOccurrences.map { sorted[$0] }[...]
  }

  package mutating func next() -> [KeyValue]? {
    let page = rest.prefix(1024)
    rest.removeFirst(page.count)
    return page.isEmpty ? nil : Array(page)
  }
}
