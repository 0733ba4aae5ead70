extension Array {
  /// The elements that match, or all elements if none does.
  func preferring(_ isPreferred: (Element) -> Bool) -> [Element] {
    let preferred = filter(isPreferred)
    return preferred.isEmpty ? self : preferred
  }

  /// The element of an array that has exactly one.
  var only: Element? { count == 1 ? first : nil }

  /// The first element with the largest value.
  func max(of value: (Element) -> some Comparable) -> Element? { self.max { value($0) < value($1) } }

  /// All ways to choose this many elements.
  func combinations(of count: Int) -> [[Element]] {
    if count <= 0 { return [[]] }
    guard self.count >= count, let first else { return [] }
    let rest = Array(dropFirst())
    return rest.combinations(of: count - 1).map { [first] + $0 } + rest.combinations(of: count)
  }
}

extension Result {
  var value: Success? { try? get() }
  var error: Failure? { if case .failure(let error) = self { error } else { nil } }
}
