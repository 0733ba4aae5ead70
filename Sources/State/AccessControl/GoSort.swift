import Essentials

extension Array {
  /// Adds an element to a sorted array. Equal elements end up in the order that Go's `append` and `sort.Sort` give
  /// them since Go 1.24.
  mutating func insertLikeGo(_ element: Element, by isLess: @escaping (Element, Element) -> Bool) {
    let position = leadingCount { !isLess(element, $0) }
    // If the element belongs last or the array is long, Go detects the nearly sorted input and moves only that element.
    if position == count || count + 1 >= GoSort<Element>.longArrayLength { return insert(element, at: position) }
    var sort = GoSort(elements: self + [element], isLess: isLess)
    sort.sort(sort.elements.indices)
    self = sort.elements
  }
}

/// Peters' pattern-defeating quicksort (2021), with Go's choices for fewer than ``longArrayLength`` elements.
/// The sort isn't stable, so it must make exactly Go's swaps to leave equal elements in the same order.
///
/// Go's last resort, a heapsort after too many lopsided splits, is left out: arrays this short and almost sorted don't
/// need it.
private struct GoSort<Element> {
  static var longArrayLength: Int { 50 }
  private static var insertionSortLimit: Int { 12 }

  var elements: [Element]
  let isLess: (Element, Element) -> Bool

  mutating func sort(_ range: Range<Int>) {
    var rest = range
    var wasUnbalanced = false
    var hasSwapped = false
    while rest.count > Self.insertionSortLimit {
      if wasUnbalanced { breakPatterns(rest) }
      let (pivot, samplesAscend) = pivot(of: rest)
      let looksSorted = samplesAscend && !wasUnbalanced && !hasSwapped
      if looksSorted, rest.dropFirst().allSatisfy({ !precedes($0, $0 - 1) }) { return }
      let first = rest.lowerBound
      // The element before the range is a lower bound for it, so a pivot equal to that element is the range's minimum.
      let isMinimum = first > 0 && !precedes(first - 1, pivot)
      elements.swapAt(first, pivot)
      let value = elements[first]
      let isLess = self.isLess
      if isMinimum {  // Move the elements that equal the pivot to the front, and continue with the others.
        let split = partition(rest.dropFirst()) { !isLess(value, $0) }
        rest = split.boundary..<rest.upperBound
        continue
      }
      let split = partition(rest.dropFirst()) { isLess($0, value) }
      elements.swapAt(first, split.boundary - 1)
      let (lower, upper) = (first..<split.boundary - 1, split.boundary..<rest.upperBound)
      let (shorter, longer) = lower.count <= upper.count ? (lower, upper) : (upper, lower)
      // A split is unbalanced if a part has less than 1/8 of the elements. Go counts the pivot with the upper part.
      wasUnbalanced = min(lower.count, upper.count + 1) < rest.count / 8
      hasSwapped = split.hasSwapped
      sort(shorter)
      rest = longer
    }
    for next in rest {  // Finish the short remainder with an insertion sort.
      var index = next
      while index > rest.lowerBound, precedes(index, index - 1) {
        elements.swapAt(index, index - 1)
        index -= 1
      }
    }
  }

  private func precedes(_ a: Int, _ b: Int) -> Bool { isLess(elements[a], elements[b]) }

  /// Picks the median of the elements at 1/4, 1/2 and 3/4 of the range, and reports whether they were in order.
  private func pivot(of range: Range<Int>) -> (index: Int, samplesAscend: Bool) {
    let samples = (1...3).map { range.lowerBound + range.count / 4 * $0 }
    let sorted = samples.sorted(by: precedes)
    return (sorted[1], sorted == samples)
  }

  /// Hoare's partition: swaps the outermost pair on the wrong sides until there is none.
  private mutating func partition(
    _ range: Range<Int>, isLower: (Element) -> Bool
  ) -> (boundary: Int, hasSwapped: Bool) {
    var pending = range
    var hasSwapped = false
    while true {
      pending = pending.drop { isLower(elements[$0]) }
      guard let last = pending.last(where: { isLower(elements[$0]) }) else { return (pending.lowerBound, hasSwapped) }
      elements.swapAt(pending.lowerBound, last)
      hasSwapped = true
      pending = pending.lowerBound + 1..<last
    }
  }

  /// Swaps three elements near the middle with pseudo-random others, using xorshift seeded with the range's length.
  private mutating func breakPatterns(_ range: Range<Int>) {
    var random = UInt64(range.count)
    let mask = UInt64.max >> random.leadingZeroBitCount
    let middle = range.lowerBound + range.count / 4 * 2
    for index in middle - 1...middle + 1 {
      random ^= random << 13
      random ^= random >> 7
      random ^= random << 17
      elements.swapAt(index, range.lowerBound + Int(random & mask) % range.count)
    }
  }
}
