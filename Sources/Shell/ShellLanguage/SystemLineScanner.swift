/// Follows the quotes, parentheses and comment in a line for the system shell.
public struct SystemLineScanner {
  /// The open quotes, parentheses and `${`, innermost last. Quotes nest within `$(` and `${`.
  private var openings: [UInt8] = []
  private var previous = UInt8(ascii: " ")
  private var isAtWordStart = true
  private var isInComment = false
  /// The unquoted `&` and `|` after the last word.
  private var signs: [UInt8] = []
  /// True after a backslash that escapes the next byte, or joins the line with the next one.
  public private(set) var isEscaping = false

  public init() {}

  public init(_ text: String) { read(text.utf8) }

  /// The number of open quotes and parentheses.
  public var depth: Int { openings.count }
  /// True in the text of `${…}`, and within quotes, even in the command of `"$(…)"`.
  public var isInQuotes: Bool { openings.last == UInt8(ascii: "{") || openings.contains { !"({".utf8.contains($0) } }
  /// True if the next byte is text, and not the syntax of a command.
  public var isInText: Bool { isEscaping || openings.last.map { $0 != UInt8(ascii: "(") } ?? false }

  /// The unquoted `&&`, `||` or `|` at the end; nil if there is none.
  public var trailingOperator: String? {
    ["&&", "||", "|"].first { $0.utf8.elementsEqual(signs) }
  }

  mutating func read(_ bytes: some Sequence<UInt8>) {
    for byte in bytes { read(byte) }
  }

  public mutating func read(_ byte: UInt8) {
    if isInComment {
      isInComment = byte != UInt8(ascii: "\n")
    } else if isEscaping {
      isEscaping = false
      if byte != UInt8(ascii: "\n") { continueWord(with: 0) }  // An escaped character has no special meaning.
    } else if byte == UInt8(ascii: "\\"), openings.last != UInt8(ascii: "'") {
      isEscaping = true
    } else if isInText {
      readText(byte)
    } else {
      readUnquoted(byte)
    }
  }

  /// Reads a byte within quotes or `${…}`.
  private mutating func readText(_ byte: UInt8) {
    let isAfterDollar = previous == UInt8(ascii: "$")
    switch (Unicode.Scalar(openings[openings.count - 1]), Unicode.Scalar(byte)) {
    case ("'", "'"), ("\"", "\""), ("`", "`"), ("{", "}"): openings.removeLast()
    case ("'", _), ("`", _): break
    case (_, "`"), ("{", "\""): openings.append(byte)
    case (_, "(") where isAfterDollar, (_, "{") where isAfterDollar: openings.append(byte)
    case ("{", "'") where !openings.contains(UInt8(ascii: "\"")): openings.append(byte)
    default: break
    }
    continueWord(with: byte)
  }

  private mutating func readUnquoted(_ byte: UInt8) {
    switch Unicode.Scalar(byte) {
    case "#" where isAtWordStart: isInComment = true
    case " ", "\t", "\n": isAtWordStart = true
    case "&", "|":
      signs.append(byte)
      isAtWordStart = true
    default:
      let beginsVariable = byte == UInt8(ascii: "{") && previous == UInt8(ascii: "$") && !isAtWordStart
      if beginsVariable || "'\"`(".utf8.contains(byte) { openings.append(byte) }
      if byte == UInt8(ascii: ")") { _ = openings.popLast() }
      continueWord(with: byte)
      isAtWordStart = byte == UInt8(ascii: ";")
    }
  }

  private mutating func continueWord(with byte: UInt8) {
    previous = byte
    isAtWordStart = false
    signs.removeAll(keepingCapacity: true)
  }
}
