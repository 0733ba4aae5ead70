import Essentials
import GoText

let secondsPerDay = 86400.0

/// Formats a latency, such as `412 ms`.
func millisecondsText(_ seconds: Double) -> String { "\(whole((seconds * 1000).rounded())) ms" }

/// Formats an approximate duration, such as `40 seconds` or `3 hours`. The number is at least 2, to suit the plural.
func durationText(_ seconds: Double) -> String {
  let units: [(name: String, seconds: Double)] = [("days", secondsPerDay), ("hours", 3600), ("minutes", 60)]
  let unit = units.first { seconds >= 2 * $0.seconds } ?? ("seconds", 1)
  let count = whole((seconds / unit.seconds).rounded())
  return "\(max(2, count)) \(unit.name)"
}

/// Drops the fractional part of a metric for display.
func whole(_ value: Double) -> Int64 { Int64(saturating: value) }

/// `a, b, c`
func list(_ items: [String]) -> String { items.joined(separator: ", ") }

/// `a, b and c`
func proseList(_ items: [String], conjunction: String = "and") -> String {
  guard items.count > 1, let last = items.last else { return list(items) }
  return "\(list(items.dropLast())) \(conjunction) \(last)"
}

/// Quotes a key if it contains unusual characters.
func keyText(_ key: Data) -> String {
  let text = String(decoding: key, as: UTF8.self)
  return text.needsNoQuoting ? text : GoValue.quoted(text)
}

extension String {
  /// True if every shell reads this as one literal argument, and etch doesn't take it for a flag.
  var needsNoQuoting: Bool {
    !isEmpty && first != "-" && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.,:/".contains($0)) }
  }
}
