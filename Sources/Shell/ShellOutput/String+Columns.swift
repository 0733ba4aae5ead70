import ShellLanguage

extension String {
  /// The text without its colour escape sequences, which run from ESC to `m`.
  package var withoutColors: String {
    var kept = [UInt8]()
    var isInSequence = false
    for byte in utf8 {
      if byte == 0x1b { isInSequence = true }
      if isInSequence { isInSequence = byte != UInt8(ascii: "m") } else { kept.append(byte) }
    }
    return String(decoding: kept, as: UTF8.self)
  }

  /// The beginning of the text that fits into this many columns.
  package func prefix(columns: Int) -> String {
    if utf8.count <= columns { return self }
    var rest = columns
    return String(
      prefix { character in
        rest -= String(character).columnCount
        return rest >= 0
      })
  }

  /// The text with an ellipsis in the place of its end, if it is too wide.
  package func truncated(to columns: Int) -> String {
    prefix(columns: columns).utf8.count == utf8.count ? self : prefix(columns: columns - 1) + "…"
  }
}
