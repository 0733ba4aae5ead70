import JSONSyntax

/// Finds the end of a JSON object or array, so that it can be typed without quotes, spaces and line breaks included.
struct JSONExtent {
  /// True where a line break ends a word in any case.
  private let endsWithLine: Bool
  private var nesting = JSONNesting()
  private var isAtLineStart = false
  /// The first bytes after the first bracket, without spaces: enough to tell if a value begins there.
  private var beginning: [UInt8] = []
  /// The start of a `true`, `false` or `null` on the second line, as long as it may turn out to be a command.
  private(set) var literal: [UInt8] = []
  /// True if there is more than spaces after the first line.
  private(set) var spansLines = false

  init(endsWithLine: Bool = false) { self.endsWithLine = endsWithLine }

  /// True if a JSON object or array can begin with this byte.
  static func begins(with byte: UInt8?) -> Bool { byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") }

  private static let longestLiteralLength = "false".utf8.count
  private static let literals = ["true", "false", "null"].map { Array($0.utf8) }

  /// True if the next byte can belong to it. On the second line it can't if a command begins there.
  func continues(with byte: UInt8) -> Bool {
    if byte == 0 { return false }
    if !literal.isEmpty {
      if Self.literals.contains(literal) { return Self.isBlank(byte) || ",]}".utf8.contains(byte) }
      return Self.literals.contains { $0.starts(with: literal + [byte]) }
    }
    if byte == UInt8(ascii: "\n") { return !endsWithLine && !nesting.isInString && mayBeginValue }
    return !isAtLineStart || spansLines || Self.isBlank(byte) || Self.beginsValue(byte) || Self.beginsLiteral(byte)
  }

  private var mayBeginValue: Bool {
    guard let first = beginning.first else { return true }
    return Self.beginsValue(first) || Self.literals.contains { beginning.starts(with: $0) }
  }

  /// True for the first byte of any other value than a literal, and for a closing bracket.
  private static func beginsValue(_ byte: UInt8) -> Bool { "\"{}[]-0123456789".utf8.contains(byte) }
  private static func beginsLiteral(_ byte: UInt8) -> Bool { "tfn".utf8.contains(byte) }

  private static func isBlank(_ byte: UInt8) -> Bool { " \t\r\n".utf8.contains(byte) }

  /// Reads the next byte, beginning with the first bracket. Returns true if it closes that bracket.
  mutating func closes(with byte: UInt8) -> Bool {
    let isBlank = Self.isBlank(byte)
    if !literal.isEmpty, !Self.literals.contains(literal) {
      literal.append(byte)
    } else if isAtLineStart, !spansLines, Self.beginsLiteral(byte) {
      literal = [byte]
    } else if !literal.isEmpty || isAtLineStart && !isBlank {
      spansLines = true
      literal = []
    }
    if !isBlank { isAtLineStart = false } else if byte == UInt8(ascii: "\n") { isAtLineStart = true }
    if nesting.depth > 0, beginning.count < Self.longestLiteralLength, !isBlank || !beginning.isEmpty {
      beginning.append(byte)
    }
    nesting.add(byte)
    return nesting.depth == 0
  }

  /// Returns the position after the JSON object or array that begins at `start`; nil if there is none.
  static func end(in bytes: [UInt8], from start: Int) -> Int? {
    guard let end = closing(in: bytes, from: start) else { return nil }
    let text = Array(bytes[start..<end])
    return isJSON(text) || Word.Template(json: text) != nil ? end : nil
  }

  /// Returns the position after the bracket that closes the one at `start`.
  static func closing(in bytes: [UInt8], from start: Int) -> Int? {
    var extent = JSONExtent()
    return bytes[start...].firstIndex { extent.closes(with: $0) }.map { $0 + 1 }
  }

  /// Typos don't count, because the text is stored as it was typed.
  static func isJSON(_ bytes: [UInt8]) -> Bool { JSONScanner.resemblesJSON(bytes[...]) }
}
