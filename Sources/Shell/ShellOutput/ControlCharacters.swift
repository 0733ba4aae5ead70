import GoText

extension String {
  /// The text with its control characters, except newlines and tabs, written as escapes such as `\u001b`.
  /// This is JSON's escape syntax, so JSON text keeps its meaning.
  public var escapingControls: String {
    utf8.allSatisfy(\.isPlain) ? self : String(decoding: Array(utf8).escapingControls, as: UTF8.self)
  }
}

extension [UInt8] {
  /// The bytes with control characters escaped as `\u001b`, and invalid UTF-8 as `\x9b`.
  public var escapingControls: [UInt8] {
    if allSatisfy(\.isPlain) { return self }
    var escaped: [UInt8] = []
    for piece in UTF8Pieces(self) {
      switch piece {
      case .invalid(let byte): escaped += "\\x\(String(byte, radix: 16))".utf8
      // The C0 and C1 control characters are all below U+00A0.
      case .scalar(let scalar) where scalar.value < 0xa0 && !UInt8(scalar.value).isPlain:
        escaped += "\\u\(scalar.value.hexadecimal(digits: 4))".utf8
      case .scalar(let scalar): escaped += scalar.utf8
      }
    }
    return escaped
  }
}

extension UInt8 {
  /// True for printable ASCII, a newline or a tab.
  fileprivate var isPlain: Bool {
    if self >= UInt8(ascii: " ") { return self <= UInt8(ascii: "~") }
    return self == UInt8(ascii: "\n") || self == UInt8(ascii: "\t")
  }
}
