import Essentials

/// The keys that a command names: etcd's pair of a key and an end.
///
///     key /a   end (empty)     the key /a alone
///     key /a   end /c          /a and all before /c
///     key /a   end \0          /a and all after it
///     key \0   end \0          every key
package struct KeyRange: Sendable, Equatable {
  package var key: Data
  package var end = Data()

  package static let all = KeyRange(key: Data([0]), end: Data([0]))

  package init(key: Data, end: Data = Data()) {
    self.key = key
    self.end = end
  }

  /// Every key that begins with `prefix`.
  package init(prefix: Data) {
    self = prefix.isEmpty ? .all : KeyRange(key: prefix, end: Self.end(ofPrefix: prefix))
  }

  /// `key` and every key after it.
  package init(from key: Data) { self.init(key: key.isEmpty ? Data([0]) : key, end: Data([0])) }

  /// The first key after all keys with this prefix: the prefix with its last byte incremented, without trailing 0xff
  /// bytes. If nothing is left, a zero byte, which etcd reads as "no end".
  package static func end<Bytes: RangeReplaceableCollection & BidirectionalCollection>(ofPrefix prefix: Bytes) -> Bytes
  where Bytes.Element == UInt8 {
    var end = prefix
    while let last = end.popLast() {
      if last < 0xff {
        end.append(last + 1)
        return end
      }
    }
    return Bytes(CollectionOfOne(0))
  }

  package var isSingleKey: Bool { end.isEmpty }

  package func contains(_ other: Data) -> Bool {
    if isSingleKey { return other == key }
    return !other.lexicographicallyPrecedes(key) && (end == Data([0]) || other.lexicographicallyPrecedes(end))
  }

  /// True if this range's `end` sorts before the other's. An end of `\0` sorts after all keys.
  func endsBefore(_ other: KeyRange) -> Bool {
    end != Self.all.end && (other.end == Self.all.end || end.lexicographicallyPrecedes(other.end))
  }

  /// The non-empty intersections of this range with each of `others`.
  func parts(within others: [KeyRange]) -> [KeyRange] {
    others.compactMap { other in
      if other.isSingleKey { return contains(other.key) ? other : nil }
      let start = key.lexicographicallyPrecedes(other.key) ? other.key : key
      let part = KeyRange(key: start, end: endsBefore(other) ? end : other.end)
      let isEmpty = !part.contains(start)
      return isEmpty ? nil : part
    }
  }
}
