import Essentials

/// The order of a list. The largest numbers come first.
package enum ListOrder: String, FlagChoice {
  case name, size, count

  /// Entries with equal numbers stay in the order of their names.
  package func sorted<Entry>(_ entries: [Entry], by figures: (Entry) -> (name: Data, size: Int, count: Int)) -> [Entry]
  {
    entries.sorted { one, other in
      let one = figures(one)
      let other = figures(other)
      if self == .size, one.size != other.size { return one.size > other.size }
      if self == .count, one.count != other.count { return one.count > other.count }
      return one.name.lexicographicallyPrecedes(other.name)
    }
  }
}
