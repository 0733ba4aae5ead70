extension ArraySlice<UInt8> {
  /// Decodes a JSON string to UTF-8. `self` is the valid text between the quotes.
  ///
  /// - Parameter unpairedSurrogate: the replacement for an unpaired UTF-16 surrogate. The default is U+FFFD.
  package func unescaped(unpairedSurrogate: [UInt8] = [0xef, 0xbf, 0xbd]) -> ArraySlice<UInt8> {
    guard var index = firstIndex(of: UInt8(ascii: "\\")) else { return self }
    var text: [UInt8] = []
    text.reserveCapacity(count)
    text += self[..<index]
    while index < endIndex {
      guard self[index] == UInt8(ascii: "\\") else {
        text.append(self[index])
        index += 1
        continue
      }
      let code = self[index + 1]
      index += 2
      switch code {
      case UInt8(ascii: "b"): text.append(0x08)
      case UInt8(ascii: "f"): text.append(0x0c)
      case UInt8(ascii: "n"): text.append(0x0a)
      case UInt8(ascii: "r"): text.append(0x0d)
      case UInt8(ascii: "t"): text.append(0x09)
      case UInt8(ascii: "u"):
        let unit = hexUnit(at: index)
        index += 4
        var scalar = Unicode.Scalar(unit)
        if UTF16.isLeadSurrogate(UInt16(unit)), self[index...].starts(with: Array("\\u".utf8)) {
          let low = hexUnit(at: index + 2)
          if UTF16.isTrailSurrogate(UInt16(low)) {
            scalar = Unicode.Scalar(0x10000 + ((unit & 0x3ff) << 10) + (low & 0x3ff))
            index += 6  // Skip the second `\uXXXX`.
          }
        }
        text.append(contentsOf: scalar.map { Array($0.utf8) } ?? unpairedSurrogate)
      default: text.append(code)
      }
    }
    return text[...]
  }

  private func hexUnit(at index: Int) -> UInt32 {
    self[index..<index + 4].reduce(0) { $0 << 4 | $1.hexValue! }
  }

  /// Decodes Base64 with the rules and errors of Go's `base64.StdEncoding`: the standard alphabet, required padding,
  /// and line breaks anywhere.
  package func base64Decoded() throws(JSONError) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(count / 4 * 3)
    var quantum: UInt32 = 0  // Collects a group of four 6-bit digits, which decodes to three bytes.
    var digits = 0  // The number of digits in the current group.
    var index = startIndex
    func illegal(at index: Int) -> JSONError { JSONError("illegal base64 data at input byte \(index - startIndex)") }
    func isLineBreak(_ byte: UInt8) -> Bool { byte == 0x0a || byte == 0x0d }
    while index < endIndex {
      let byte = self[index]
      index += 1
      if let digit = byte.base64Digit {
        quantum = quantum << 6 | digit
        digits += 1
        if digits == 4 {
          bytes.append(UInt8(truncatingIfNeeded: quantum >> 16))
          bytes.append(UInt8(truncatingIfNeeded: quantum >> 8))
          bytes.append(UInt8(truncatingIfNeeded: quantum))
          digits = 0
        }
        continue
      }
      if isLineBreak(byte) { continue }
      // Only the final padding is valid here: `==` after two digits, or `=` after three.
      if byte != UInt8(ascii: "=") || digits < 2 { throw illegal(at: index - 1) }
      if digits == 2 {
        while index < endIndex, isLineBreak(self[index]) { index += 1 }
        if index == endIndex { throw illegal(at: endIndex) }
        if self[index] != UInt8(ascii: "=") { throw illegal(at: index - 1) }
        index += 1
      }
      while index < endIndex, isLineBreak(self[index]) { index += 1 }
      if index < endIndex { throw illegal(at: index) }
      quantum <<= UInt32(6 * (4 - digits))
      bytes.append(UInt8(truncatingIfNeeded: quantum >> 16))
      if digits == 3 { bytes.append(UInt8(truncatingIfNeeded: quantum >> 8)) }
      return bytes
    }
    if digits > 0 { throw illegal(at: endIndex - digits) }
    return bytes
  }
}

extension UInt8 {
  fileprivate var base64Digit: UInt32? {
    switch self {
    case UInt8(ascii: "A")...UInt8(ascii: "Z"): UInt32(self - UInt8(ascii: "A"))
    case UInt8(ascii: "a")...UInt8(ascii: "z"): UInt32(self - UInt8(ascii: "a")) + 26
    case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt32(self - UInt8(ascii: "0")) + 52
    case UInt8(ascii: "+"): 62
    case UInt8(ascii: "/"): 63
    default: nil
    }
  }
}
