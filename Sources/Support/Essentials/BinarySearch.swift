extension RandomAccessCollection where Index == Int {
  /// Counts the leading elements that satisfy a predicate, by binary search. No later element may satisfy it.
  @inlinable
  public func leadingCount(where predicate: (Element) -> Bool) -> Int {
    var low = startIndex
    var high = endIndex
    while low < high {
      let middle = (low + high) / 2
      if predicate(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low - startIndex
  }
}
