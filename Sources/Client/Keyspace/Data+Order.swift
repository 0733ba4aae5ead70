import Essentials
import Platform

// These overloads use `memcmp`, because the standard library's versions read `Data` byte by byte, which is slow for
// many keys. The compiler chooses these overloads if both sides are `Data`.
extension Data {
  package func lexicographicallyPrecedes(_ other: Data) -> Bool {
    let order = compareSharedLength(with: other)
    return order == 0 ? count < other.count : order < 0
  }

  package func starts(with prefix: Data) -> Bool { count >= prefix.count && compareSharedLength(with: prefix) == 0 }

  /// Returns the key that sorts first, ignoring a nil argument.
  package static func first(of one: Data?, _ other: Data?) -> Data? {
    guard let one, let other else { return one ?? other }
    return other.lexicographicallyPrecedes(one) ? other : one
  }

  private func compareSharedLength(with other: Data) -> Int32 {
    withUnsafeBytes { one in
      other.withUnsafeBytes { other in
        let count = Swift.min(one.count, other.count)
        return count == 0 ? 0 : memcmp(one.baseAddress!, other.baseAddress!, count)
      }
    }
  }
}
