/// A Go string literal in double quotes.
public enum GoString {
  /// Reads the literal that starts at `start`.
  ///
  /// - Returns: the bytes that the literal stands for, and the position after its closing quote.
  public static func parse(_ bytes: [UInt8], from start: Int) throws(ShellError) -> (value: [UInt8], end: Int) {
    let (word, end) = try word(in: bytes, from: start, takesVariables: false)
    return (word.bytes, end)
  }

  /// Reads the literal as a word. With `takesVariables`, `$NAME` is a variable, and `\$` is a dollar sign.
  public static func word(in bytes: [UInt8], from start: Int, takesVariables: Bool) throws(ShellError)
    -> (word: Word, end: Int)
  {
    var value: [UInt8] = []
    var variables = VariableParts()
    var position = start + 1
    while position < bytes.count {
      let byte = bytes[position]
      position += 1
      switch byte {
      case UInt8(ascii: "\""):
        var word = Word(value, column: start + 1, origin: .quoted)
        variables.end(at: value.count)
        if takesVariables, !variables.found.isEmpty {
          word.variableParts = variables.found
          word.template = .string
        }
        return (word, position)
      case UInt8(ascii: "\\"):
        guard position < bytes.count else { break }
        variables.end(at: value.count)
        if takesVariables, bytes[position] == UInt8(ascii: "$") {
          value.append(bytes[position])
          position += 1
        } else {
          try unescape(bytes, &position, into: &value)
        }
        variables.begin(at: value.count)
      default:
        if byte == UInt8(ascii: "$") { variables.recordDollar() }
        value.append(byte)
      }
    }
    throw ShellError("a \" is never closed", at: Word([], column: start + 1))
  }

  private static func unescape(_ bytes: [UInt8], _ position: inout Int, into value: inout [UInt8]) throws(ShellError) {
    let letter = bytes[position]
    let column = position
    func badEscape() -> ShellError {
      ShellError(
        "bad escape \\\(Quoting.shown([letter]))",
        remedy: #"the valid escape sequences are \a \b \f \n \r \t \v \\ \" \x41 \101 \u0041 \U00000041"#,
        at: Word([], column: column))
    }
    func digits(_ count: Int, radix: Int) throws(ShellError) -> UInt32 {
      let text = String(decoding: bytes[position..<min(position + count, bytes.count)], as: UTF8.self)
      guard text.utf8.count == count, !text.hasPrefix("+"), !text.hasPrefix("-"),
        let number = UInt32(text, radix: radix)
      else { throw badEscape() }
      position += count
      return number
    }
    position += 1
    switch letter {
    case UInt8(ascii: "a"): value.append(7)
    case UInt8(ascii: "b"): value.append(8)
    case UInt8(ascii: "t"): value.append(9)
    case UInt8(ascii: "n"): value.append(10)
    case UInt8(ascii: "v"): value.append(11)
    case UInt8(ascii: "f"): value.append(12)
    case UInt8(ascii: "r"): value.append(13)
    case UInt8(ascii: "\\"), UInt8(ascii: "\""): value.append(letter)
    case UInt8(ascii: "x"): value.append(UInt8(try digits(2, radix: 16)))
    case UInt8(ascii: "u"), UInt8(ascii: "U"):
      let number = try digits(letter == UInt8(ascii: "u") ? 4 : 8, radix: 16)
      guard let scalar = Unicode.Scalar(number) else { throw badEscape() }
      value.append(contentsOf: String(Character(scalar)).utf8)
    case UInt8(ascii: "0")...UInt8(ascii: "7"):
      position -= 1  // The "letter" is the first of three octal digits.
      guard let byte = UInt8(exactly: try digits(3, radix: 8)) else { throw badEscape() }
      value.append(byte)
    default: throw badEscape()
    }
  }
}
