/// Selects the names that match typed text: by prefix, or else by prefix ignoring case, or else by substring.
enum NameMatcher {
  /// Returns only the matches of the best kind, in their original order.
  static func best<Item>(of items: [Item], for typed: some Collection<UInt8>, name: (Item) -> [UInt8]) -> [Item] {
    let exact = items.filter { name($0).starts(with: typed) }
    if !exact.isEmpty { return exact }
    let text = lowercased(Array(typed))
    let positions = items.map { lowercased(name($0)).firstRange(of: text)?.lowerBound }
    let hasPrefixMatch = positions.contains(0)
    return zip(items, positions).compactMap { item, position in
      guard let position else { return nil }
      return position == 0 || !hasPrefixMatch ? item : nil
    }
  }

  /// Lowercases UTF-8 text, and returns other bytes unchanged.
  private static func lowercased(_ bytes: [UInt8]) -> [UInt8] {
    guard let text = String(validating: bytes, as: UTF8.self) else { return bytes }
    return Array(text.lowercased().utf8)
  }
}
