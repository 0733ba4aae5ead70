extension GoValue {
  /// Formats bytes like Go's `%q`: in double quotes, with Go's escapes. Printable Unicode stays, and bytes that aren't
  /// valid UTF-8 are escaped individually.
  public static func quoted(_ bytes: some Sequence<UInt8>) -> String { "\"\(escaped(bytes))\"" }

  public static func quoted(_ text: String) -> String { quoted(text.utf8) }

  private static func escaped(_ bytes: some Sequence<UInt8>) -> String {
    var result = ""
    for piece in UTF8Pieces(bytes) {
      switch piece {
      case .invalid(let byte): result += "\\x" + byte.hexadecimal(digits: 2)
      case .scalar("\""): result += "\\\""
      case .scalar(let scalar): appendEscaped(scalar, to: &result)
      }
    }
    return result
  }

  /// Formats a character like Go's `%q`, in single quotes: `'x'`, `'\''`, `'"'`, `'\n'`.
  public static func quoted(_ character: Unicode.Scalar) -> String {
    if character == "'" { return #"'\''"# }
    var result = "'"
    appendEscaped(character, to: &result)
    return result + "'"
  }

  private static func appendEscaped(_ scalar: Unicode.Scalar, to text: inout String) {
    switch scalar {
    case "\\": text += "\\\\"
    case "\u{7}": text += "\\a"
    case "\u{8}": text += "\\b"
    case "\u{c}": text += "\\f"
    case "\n": text += "\\n"
    case "\r": text += "\\r"
    case "\t": text += "\\t"
    case "\u{b}": text += "\\v"
    case _ where scalar.isPrintable: text.unicodeScalars.append(scalar)
    case _ where scalar.value < 0x20: text += "\\x" + scalar.value.hexadecimal(digits: 2)
    case _ where scalar.value < 0x10000: text += "\\u" + scalar.value.hexadecimal(digits: 4)
    default: text += "\\U" + scalar.value.hexadecimal(digits: 8)
    }
  }

  /// Formats a string like Go's `encoding/json`, which also escapes HTML characters and the two separators that
  /// JavaScript treats as line ends.
  public static func json(_ text: String) -> String { json(text, escapesHTML: true) }

  /// A JSON string without Go's escapes for HTML, which make URLs hard to read.
  public static func readableJSON(_ text: String) -> String { json(text, escapesHTML: false) }

  private static func json(_ text: String, escapesHTML: Bool) -> String {
    var result: [UInt8] = []
    result.reserveCapacity(text.utf8.count + 16)
    result.append(UInt8(ascii: "\""))
    func escape(_ letter: Unicode.Scalar) {
      result.append(UInt8(ascii: "\\"))
      result.append(UInt8(ascii: letter))
    }
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"", "\\": escape(scalar)
      case "\n": escape("n")
      case "\r": escape("r")
      case "\t": escape("t")
      case "<", ">", "&", "\u{2028}", "\u{2029}":
        result += (escapesHTML ? "\\u" + scalar.value.hexadecimal(digits: 4) : String(scalar)).utf8
      case "\0"..<" ": result += ("\\u" + scalar.value.hexadecimal(digits: 4)).utf8
      case " "..."\u{7f}": result.append(UInt8(ascii: scalar))
      default: result += scalar.utf8
      }
    }
    result.append(UInt8(ascii: "\""))
    return String(decoding: result, as: UTF8.self)
  }
}
