import Essentials
import EtcdAPI
import Keyspace

/// The `--exclude` of a loop's listing, which also holds for the loop's commands wherever they work on an item.
package struct ListingExclusions: Sendable {
  private let patterns: [KeyPattern]
  /// The beginning of the keys that the listing has read.
  private let listedPrefix: Data
  /// The keys that the listing has left out.
  private let excluded: SortedKeys
  private let listed: SortedKeys

  /// Nil if the listing has no `--exclude`.
  init?(of listing: ItemList.Contents) {
    if listing.exclusions.isEmpty { return nil }
    patterns = listing.exclusions
    listedPrefix = listing.prefix
    excluded = SortedKeys(listing.excluded.lazy.map(\.data))
    listed = SortedKeys(listing.items.lazy.map { Data($0.bytes) })
  }

  func listsName(in range: KeyRange) -> Bool { listed.first(in: range) != nil }

  /// The patterns that a selection of this prefix takes over.
  func patterns(for prefix: Data) -> [KeyPattern] {
    guard standsForItem(KeyRange(prefix: prefix)) else { return [] }
    return patterns.filter { $0.canMatch(below: prefix) || $0.match(in: prefix) != nil }
  }

  /// An excluded key that a write of this range would change as a part of an item.
  func protectedKey(in range: KeyRange) -> Data? {
    excluded.first(in: range).flatMap { standsForItem(range) ? $0 : nil }
  }

  /// True for a range that covers a listed name, as the prefix `/t/a` does for `/t/a/`, or that lies below one. Any other
  /// names its keys on purpose, such as an archive beside the items.
  private func standsForItem(_ range: KeyRange) -> Bool {
    // A source such as `du` or a plain `grep` lists no names, so any range of its keys may stand for an item.
    if listed.isEmpty {
      return !range.isSingleKey && (range.key.starts(with: listedPrefix) || excluded.first(in: range) != nil)
    }
    if listsName(in: range) { return true }
    let key = range.key
    return key.indices.contains { index in
      // `rm -r` takes a listed key for a directory too.
      key[index] == DirectoryPath.separator
        && [key[...index], key[..<index]].contains { listsName(in: KeyRange(key: Data($0))) }
    }
  }
}
