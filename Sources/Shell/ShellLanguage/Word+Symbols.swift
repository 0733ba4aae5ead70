// In a key's name, the wildcards and `@` have a meaning only where they were typed outside quotes. Those in a variable's
// value or in the current directory are ordinary characters.
extension Word {
  public static func isWildcard(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "*") || byte == UInt8(ascii: "?") || byte == UInt8(ascii: "[")
  }

  public static func isSymbol(_ byte: UInt8) -> Bool { isWildcard(byte) || byte == UInt8(ascii: "@") }

  /// True if the word was typed without quotes, escapes or variables.
  public var isBare: Bool { origin == .bare && endsBare }

  /// The positions of the symbols that have a meaning.
  public var activeSymbols: [Int] {
    guard let bareSymbols else { return isBare ? symbols : [] }
    // Counted from the end, because a directory may have been put before the typed text.
    return zip(symbols.reversed(), bareSymbols.reversed()).filter(\.1).map(\.0).reversed()
  }

  public var hasActiveWildcard: Bool { activeSymbols.contains { Self.isWildcard(bytes[$0]) } }

  /// The word with a backslash before each character that a pattern must take literally.
  public var patternText: [UInt8] {
    let active = Set(activeSymbols)
    let backslash = UInt8(ascii: "\\")
    return bytes.enumerated().flatMap { index, byte in
      byte == backslash || (Self.isWildcard(byte) && !active.contains(index)) ? [backslash, byte] : [byte]
    }
  }

  /// Cuts the word's end or replaces its beginning, and keeps track of its symbols and its variables' values.
  public mutating func rewrite(to new: [UInt8]) {
    if new.contains(where: Self.isSymbol) { rememberBareSymbols() }
    if bytes.starts(with: new) {
      let cutCount = symbols.count { $0 >= new.count }
      bareSymbols = bareSymbols.map { Array($0.dropLast(cutCount)) }
    }
    let shift = bytes.starts(with: new) ? 0 : new.count - bytes.count
    valueParts = valueParts.map { ($0.lowerBound + shift..<$0.upperBound + shift).clamped(to: new.indices) }
    bytes = new
  }

  mutating func rememberBareSymbols() {
    if bareSymbols == nil, isBare { bareSymbols = symbols.map { _ in true } }
  }

  /// - Parameter ranges: the parts of a word with quotes that are outside them.
  mutating func markBareSymbols(in ranges: [Range<Int>]) {
    guard ranges.contains(where: { bytes[$0].contains(where: Self.isSymbol) }) else { return }
    var rest = ranges[...]
    bareSymbols = symbols.map { position in
      rest = rest.drop { $0.upperBound <= position }
      return rest.first?.contains(position) == true
    }
  }

  private var symbols: [Int] {
    bytes.indices.filter { index in Self.isSymbol(bytes[index]) && !valueParts.contains { $0.contains(index) } }
  }
}
