import GoText

/// Parses the numbers and durations in a command's arguments.
public enum Numbers {
  public enum Problem: String {
    case notANumber = "expected a number"
    case outOfRange = "the number does not fit into 64 bits"
  }

  /// The limit for a plain number of seconds: about 127 years, which still fits into 64 bits as nanoseconds.
  private static let secondsLimit = 4e9

  /// Parses a decimal integer, or a hexadecimal one after `0x`. `refuse` builds the error for any other text.
  public static func integer(_ text: String, refuse: (Problem) -> ShellError) throws(ShellError) -> Int64 {
    let isHex = text.hasPrefix("0x") || text.hasPrefix("0X")
    if let value = isHex ? Int64(text.dropFirst(2), radix: 16) : Int64(text) { return value }
    let digits = text.hasPrefix("-") ? text.dropFirst() : text[...]
    let isNumber = !digits.isEmpty && digits.utf8.allSatisfy { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    throw refuse(isNumber ? .outOfRange : .notANumber)
  }

  /// Hexadecimal without a prefix, as etcdctl prints lease and member IDs.
  public static func hexID(_ text: String) -> Int64? {
    UInt64(text, radix: 16).flatMap { text.hasPrefix("+") ? nil : Int64(bitPattern: $0) }
  }

  /// Go's notation (`1m30s`, `1.5h`, `500ms`), or a number of seconds, which may have a fraction.
  public static func duration(_ text: String) -> Duration? {
    let isPlain = text.utf8.first != UInt8(ascii: ".") && text.utf8.allSatisfy { "0123456789.".utf8.contains($0) }
    if isPlain, let seconds = Double(text) { return seconds < secondsLimit ? .seconds(seconds) : nil }
    // Go accepts negative durations; a time to wait or to live cannot be negative.
    guard let duration = try? GoValue.duration(text), duration >= .zero else { return nil }
    return duration
  }
}

extension Int64 {
  /// Reads a decimal integer. Nil if it has a leading zero, because Bash would take it for an octal one.
  package init?(shellInteger text: ArraySlice<UInt8>) {
    let digits = text.drop(while: "+-".utf8.contains)
    guard digits.count <= 1 || digits.first != UInt8(ascii: "0") else { return nil }
    self.init(String(decoding: text, as: UTF8.self))
  }
}
