import GoText
import Keyspace

/// A revision as the user types it: `812`, `-3` (three revisions ago) or `now`. The prompt records the times of
/// revisions, so it also accepts `5m` (five minutes ago) and `10:00`.
package enum TypedRevision: Equatable {
  case number(Int64)
  case before(Int64)
  case now
  case time(ClockTime)

  /// - Parameter withTimes: whether to accept times. Only the prompt records the times of revisions, and in a script,
  ///   `5m` is a key.
  package init?(_ text: some Sequence<UInt8>, withTimes: Bool = false) {
    let text = String(decoding: Array(text), as: UTF8.self)
    let digits = text.hasPrefix("-") ? text.dropFirst() : text[...]
    if text == "now" {
      self = .now
    } else if Self.isNumber(digits), let number = Int64(digits), number > 0 {
      self = text.hasPrefix("-") ? .before(number) : .number(number)
    } else if withTimes, let time = Self.clockTime(text) ?? Self.relativeTime(text) {
      self = .time(time)
    } else {
      return nil
    }
  }

  private static func isNumber(_ text: Substring) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
  }

  /// `10:00`, `10:00:30`
  private static func clockTime(_ text: String) -> ClockTime? {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard (2...3).contains(parts.count), parts.allSatisfy({ $0.utf8.count <= 2 && isNumber($0) }) else { return nil }
    let numbers = parts.map { Int($0)! }
    guard numbers[0] < 24, numbers.dropFirst().allSatisfy({ $0 < 60 }) else { return nil }
    return .last(hour: numbers[0], minute: numbers[1], second: numbers.count > 2 ? numbers[2] : 0)
  }

  /// `5m`, `1h30m`, `2d`
  private static func relativeTime(_ text: String) -> ClockTime? {
    if text.last == "d", isNumber(text.dropLast()), let days = Int16(text.dropLast()), days > 0 {
      return .now - Int(days) * 86_400
    }
    guard let first = text.utf8.first, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first),
      let duration = try? GoValue.duration(text), duration > .zero
    else { return nil }
    return .now - Int(duration.components.seconds)
  }
}
