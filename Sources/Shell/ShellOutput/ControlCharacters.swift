import GoText

extension String {
  /// The text with every character that a terminal would obey written as `\u001b`, which is the same character in JSON.
  /// Newlines and tabs stay.
  public var escapingControls: String {
    utf8.allSatisfy(\.isPlain) ? self : String(decoding: Array(utf8).escapingControls, as: UTF8.self)
  }
}

extension [UInt8] {
  /// The same for bytes. Those that aren't UTF-8 become `\x9b`.
  public var escapingControls: [UInt8] {
    if allSatisfy(\.isPlain) { return self }
    var escaped: [UInt8] = []
    for piece in UTF8Pieces(self) {
      switch piece {
      case .invalid(let byte): escaped += "\\x\(String(byte, radix: 16))".utf8
      case .scalar(let scalar) where scalar.value < 0xa0 && !UInt8(scalar.value).isPlain:
        escaped += "\\u00\(scalar.value < 16 ? "0" : "")\(String(scalar.value, radix: 16))".utf8
      case .scalar(let scalar): escaped += scalar.utf8
      }
    }
    return escaped
  }
}

extension UInt8 {
  fileprivate var isPlain: Bool { self >= 0x20 ? self < 0x7f : self == 0x0a || self == 0x09 }
}
