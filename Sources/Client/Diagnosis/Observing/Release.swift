/// A release of etcd, such as 3.5.30.
struct Release: Comparable, Hashable, CustomStringConvertible {
  private let numbers: [Int]

  init(_ text: String) { numbers = text.split { !$0.isNumber }.prefix(3).compactMap { Int($0) } }

  var isComplete: Bool { numbers.count == 3 }
  /// The release series, such as `3.5`.
  var minor: String { numbers.prefix(2).map(String.init).joined(separator: ".") }
  var description: String { numbers.map(String.init).joined(separator: ".") }

  static func < (one: Release, other: Release) -> Bool { one.numbers.lexicographicallyPrecedes(other.numbers) }
}
