/// Converts a file in UTF-16 to UTF-8, piece by piece. Editors and PowerShell on Windows write such files, with a byte
/// order mark in front.
struct UTF16Reader {
  private let isBigEndian: Bool
  /// Bytes of a character that continues in the next piece.
  private var rest: [UInt8] = []

  /// Nil if the first bytes of the file are not a UTF-16 byte order mark.
  init?(head: [UInt8]) {
    switch head.prefix(2) {
    case [0xff, 0xfe]: isBigEndian = false
    case [0xfe, 0xff]: isBigEndian = true
    default: return nil
    }
  }

  mutating func read(_ piece: some Sequence<UInt8>) -> [UInt8] {
    let bytes = rest + piece
    var units = stride(from: 0, to: bytes.count - 1, by: 2).map { index in
      let first = UInt16(bytes[index])
      let second = UInt16(bytes[index + 1])
      return isBigEndian ? first << 8 | second : second << 8 | first
    }
    if let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
    rest = Array(bytes[(units.count * 2)...])
    return Array(String(decoding: units, as: UTF16.self).utf8)
  }
}
