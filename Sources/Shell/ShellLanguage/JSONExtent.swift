import JSONSyntax

/// Finds the end of a JSON object or array that is typed without quotes, and may contain spaces and line breaks.
///
/// If the first line leaves a bracket open, the second line is either more JSON or the next command. It counts as JSON
/// if it begins with a JSON value or a closing bracket.
package struct JSONExtent {
  /// True if the JSON must not continue past a line break.
  private let endsWithLine: Bool
  private var nesting = JSONNesting()
  private var isAtLineStart = false
  /// The first bytes after the first bracket, without spaces: enough to tell if a value begins there.
  private var beginning: [UInt8] = []
  /// The bytes read so far of a possible `true`, `false` or `null` that begins the second line.
  package private(set) var literal: [UInt8] = []
  /// True once the second line has been accepted as part of the JSON.
  package private(set) var spansLines = false

  package init(endsWithLine: Bool = false) { self.endsWithLine = endsWithLine }

  package static func begins(with byte: UInt8?) -> Bool { byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") }

  private static let longestLiteralLength = "false".utf8.count
  private static let literals = ["true", "false", "null"].map { Array($0.utf8) }

  /// Returns true if `byte` can be the next byte of the JSON text. Only NUL, line breaks and the start of the second
  /// line are checked. A line break is accepted outside strings, if the text so far begins like JSON.
  package func continues(with byte: UInt8) -> Bool {
    if byte == 0 { return false }
    if hasCompleteLiteral { return Self.isBlank(byte) || ",]}".utf8.contains(byte) }
    if !literal.isEmpty { return Self.literals.contains { $0.starts(with: literal + [byte]) } }
    if byte == UInt8(ascii: "\n") { return !endsWithLine && !nesting.isInString && beginsLikeJSON }
    guard isAtStartOfSecondLine else { return true }
    return Self.isBlank(byte) || Self.beginsNonLiteralToken(byte) || Self.beginsLiteral(byte)
  }

  private var isAtStartOfSecondLine: Bool { isAtLineStart && !spansLines }
  private var hasCompleteLiteral: Bool { !literal.isEmpty && Self.literals.contains(literal) }

  private var beginsLikeJSON: Bool {
    guard let first = beginning.first else { return true }
    return Self.beginsNonLiteralToken(first) || Self.literals.contains { beginning.starts(with: $0) }
  }

  /// True for a bracket, and for the first byte of a string or a number.
  private static func beginsNonLiteralToken(_ byte: UInt8) -> Bool { "\"{}[]-0123456789".utf8.contains(byte) }
  private static func beginsLiteral(_ byte: UInt8) -> Bool { "tfn".utf8.contains(byte) }

  private static func isBlank(_ byte: UInt8) -> Bool { " \t\r\n".utf8.contains(byte) }

  /// Reads the next byte, beginning with the first bracket. Returns true if it closes that bracket.
  package mutating func consume(_ byte: UInt8) -> Bool {
    let isBlank = Self.isBlank(byte)
    if !literal.isEmpty, !hasCompleteLiteral {
      literal.append(byte)
    } else if isAtStartOfSecondLine, Self.beginsLiteral(byte) {
      literal = [byte]  // Undecided until the word ends: it may be `true`, or a command such as `txn`.
    } else if hasCompleteLiteral || (isAtLineStart && !isBlank) {
      spansLines = true
      literal = []
    }
    if !isBlank { isAtLineStart = false } else if byte == UInt8(ascii: "\n") { isAtLineStart = true }
    let isLeadingBlank = isBlank && beginning.isEmpty
    if nesting.depth > 0, beginning.count < Self.longestLiteralLength, !isLeadingBlank { beginning.append(byte) }
    nesting.add(byte)
    return nesting.depth == 0
  }

  /// Returns the position after the JSON object or array that begins at `start`; nil if there is none.
  package static func end(in bytes: [UInt8], from start: Int) -> Int? {
    guard let end = closing(in: bytes, from: start) else { return nil }
    let text = Array(bytes[start..<end])
    guard resemblesJSON(text) || Word.Template(json: text) != nil else { return nil }
    return end
  }

  /// Returns the position after the bracket that closes the one at `start`.
  package static func closing(in bytes: [UInt8], from start: Int) -> Int? {
    var extent = JSONExtent()
    return bytes[start...].firstIndex { extent.consume($0) }.map { $0 + 1 }
  }

  /// True if the text looks like JSON. Minor syntax errors are tolerated, because the text is stored as typed.
  package static func resemblesJSON(_ bytes: [UInt8]) -> Bool { JSONScanner.resemblesJSON(bytes[...]) }
}
