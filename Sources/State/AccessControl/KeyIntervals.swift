import Essentials

/// A set of keys, stored as intervals that neither overlap nor touch. A range in the set lies within a single interval.
///
///     added     [a,c)  [b,d)  [d,e)  k  [x,∞)
///     kept      [a,               e)  k  [x,∞)
public struct KeyIntervals: Sendable {
  private struct Interval {
    var start: [UInt8]
    /// The first key after the interval; nil if it has no upper bound.
    var end: [UInt8]?

    func ends(before key: [UInt8]) -> Bool { end?.lexicographicallyPrecedes(key) ?? false }
  }

  /// Ascending, to find a key by binary search: a request can have a hundred thousand deletes and as many puts.
  private var intervals: [Interval] = []

  public init() {}

  /// Creates the union of ranges.
  init(_ ranges: [(key: Data, rangeEnd: Data)]) {
    for (key, rangeEnd) in ranges { insert(key: key, rangeEnd: rangeEnd) }
  }

  /// Adds a range from a request: an empty end means a single key, and a zero byte means no upper bound. A range that
  /// starts with the empty key is ignored, because etcd treats the empty key as the largest key here.
  mutating func insert(key: Data, rangeEnd: Data) {
    if key.isEmpty { return }
    let end = rangeEnd.isEmpty ? key + [0] : rangeEnd
    insert(Interval(start: Array(key), end: end.elementsEqual([0]) ? nil : Array(end)))
  }

  /// Adds the keys from `start` up to but not including `end`; none if the range is empty.
  public mutating func insert(from start: Data, to end: Data) {
    insert(Interval(start: Array(start), end: Array(end)))
  }

  public mutating func formUnion(_ others: KeyIntervals) {
    for interval in others.intervals { insert(interval) }
  }

  private mutating func insert(_ added: Interval) {
    var added = added
    if let end = added.end, !added.start.lexicographicallyPrecedes(end) { return }
    let mergeStart = intervals.leadingCount { $0.ends(before: added.start) }
    let mergeEnd = intervals.leadingCount { !added.ends(before: $0.start) }
    if mergeStart < mergeEnd {
      // Extend `added` to include the intervals that it overlaps or touches.
      if intervals[mergeStart].start.lexicographicallyPrecedes(added.start) {
        added.start = intervals[mergeStart].start
      }
      if let lastEnd = intervals[mergeEnd - 1].end {
        if added.ends(before: lastEnd) { added.end = lastEnd }
      } else {
        added.end = nil
      }
    }
    intervals.replaceSubrange(mergeStart..<mergeEnd, with: CollectionOfOne(added))
  }

  /// Whether the set contains all keys of a request's range. As in etcd, an empty range is covered if its start is.
  public func covers(key: Data, rangeEnd: Data = Data()) -> Bool {
    // Only the last interval that starts at or before the key can contain it.
    let endIndex = key.withUnsafeBytes { key in intervals.leadingCount { !key.lexicographicallyPrecedes($0.start) } }
    if endIndex == 0 { return false }
    guard let end = intervals[endIndex - 1].end else { return true }
    if !key.withUnsafeBytes({ $0.lexicographicallyPrecedes(end) }) { return false }
    if rangeEnd.isEmpty { return true }
    return rangeEnd.withUnsafeBytes { wanted in
      let isUnbounded = wanted.count == 1 && wanted[0] == 0
      return !isUnbounded && !end.withUnsafeBytes { $0.lexicographicallyPrecedes(wanted) }
    }
  }
}
