import Essentials
import EtcdAPI

/// The keys that some names select, as `tar` selects files: a name stands for a key and all below it, and may be a
/// ``KeyPattern``.
///
///     /app                  /app  /app/port                    not /apple
///     /app*                 /app  /app/port  /apple
///     /registry/*/shop/     /registry/pods/shop/web            not /registry/namespaces/shop
package struct KeySelection: Sendable {
  private let patterns: [KeyPattern]
  /// For each pattern without wildcards, its bytes. Comparing them is much faster than matching the pattern.
  private let literals: [Data?]
  /// The prefixes to read, in ascending order. None of them is a prefix of another.
  private let prefixes: [Data]

  /// - Parameter names: an empty list selects every key.
  package init(_ names: [[UInt8]]) {
    patterns = names.map { KeyPattern(wholeKey: $0) }
    literals = patterns.map { $0.hasWildcards ? nil : $0.head }
    var prefixes: [Data] = []
    for head in patterns.map(\.head).sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      if let previous = prefixes.last, head.starts(with: previous) { continue }
      prefixes.append(head)
    }
    self.prefixes = names.isEmpty ? [Data()] : prefixes
  }

  /// Every key that begins with these bytes.
  package init(prefix: Data) {
    patterns = []
    literals = []
    prefixes = [prefix]
  }

  /// False if the selection is the whole store or a plain prefix.
  package var hasNames: Bool { !patterns.isEmpty }

  /// Ascending ranges that contain all selected keys.
  package var ranges: [KeyRange] { prefixes.map { KeyRange(prefix: $0) } }

  /// Like ``ranges``, but with the key `/app` and the prefix `/app/` in place of the prefix `/app`. Reading these takes
  /// more requests, but fewer permissions. Empty if there are no names.
  package var narrowestRanges: [KeyRange] {
    var keys: Set<Data> = []
    var heads: Set<Data> = []
    for pattern in patterns {
      if pattern.hasWildcards || pattern.head.last == DirectoryPath.separator {
        heads.insert(pattern.head)
      } else {
        keys.insert(pattern.head)
        heads.insert(DirectoryPath.prefix(of: pattern.head))
      }
    }
    let outerHeads = heads.filter { head in !heads.contains { $0 != head && head.starts(with: $0) } }
    let outerKeys = keys.filter { key in !heads.contains { key.starts(with: $0) } }
    let ranges = outerKeys.map { KeyRange(key: $0) } + outerHeads.map { KeyRange(prefix: $0) }
    return ranges.sorted { $0.key.lexicographicallyPrecedes($1.key) }
  }

  package func keys(in page: [KeyValue]) -> [KeyValue] {
    // Most pages are selected whole, and need no copy.
    page.indices.allSatisfy { contains(page[$0].key) } ? page : page.filter { contains($0.key) }
  }

  package func contains(_ key: Data) -> Bool {
    patterns.isEmpty ? key.starts(with: prefixes[0]) : patterns.indices.contains { selects(key, byName: $0) }
  }

  /// Whether the name at this position selects the key.
  package func selects(_ key: Data, byName index: Int) -> Bool {
    let pattern = patterns[index]
    if let name = literals[index] {
      guard key.starts(with: name) else { return false }
      if key.count == name.count || name.last == DirectoryPath.separator { return true }
      return key[key.startIndex + name.count] == DirectoryPath.separator
    }
    return pattern.match(in: key) != nil
  }
}
