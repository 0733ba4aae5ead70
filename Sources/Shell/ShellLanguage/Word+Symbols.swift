// A "symbol" is a wildcard or `@` in a key's name. It is "active", which means interpreted, only if it was typed
// outside quotes. Symbols from a variable's value or from the current directory are ordinary characters.
extension Word {
  public static func isWildcard(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "*") || byte == UInt8(ascii: "?") || byte == UInt8(ascii: "[")
  }

  public static func isSymbol(_ byte: UInt8) -> Bool { isWildcard(byte) || byte == UInt8(ascii: "@") }

  /// True if the word was typed without quotes, escapes or variables.
  public var isBare: Bool { origin == .bare && endsBare }

  /// The positions of the active symbols.
  public var activeSymbols: [Int] {
    guard let bareSymbols else { return isBare ? symbolPositions : [] }
    // `bareSymbols` has one flag per typed symbol. Pair them from the end, because a directory may have been prepended.
    let pairs = zip(symbolPositions.reversed(), bareSymbols.reversed())
    return pairs.compactMap { position, isUnquoted in isUnquoted ? position : nil }.reversed()
  }

  public var hasActiveWildcard: Bool { activeSymbols.contains { Self.isWildcard(bytes[$0]) } }

  /// The word with a backslash before each character that a pattern must take literally.
  public var patternText: [UInt8] {
    let active = Set(activeSymbols)
    let backslash = UInt8(ascii: "\\")
    return bytes.enumerated().flatMap { index, byte in
      let needsEscape = byte == backslash || (Self.isWildcard(byte) && !active.contains(index))
      return needsEscape ? [backslash, byte] : [byte]
    }
  }

  /// Replaces the bytes, and adjusts ``bareSymbols`` and ``valueParts``. `new` must be the word with either its end
  /// removed or its beginning replaced.
  public mutating func rewrite(to new: [UInt8]) {
    if new.contains(where: Self.isSymbol) { rememberBareSymbols() }
    let isEndRemoved = bytes.starts(with: new)
    if isEndRemoved {
      let cutCount = symbolPositions.count { $0 >= new.count }
      bareSymbols = bareSymbols.map { Array($0.dropLast(cutCount)) }
    }
    let shift = isEndRemoved ? 0 : new.count - bytes.count
    func moved(_ range: Range<Int>) -> Range<Int> {
      (range.lowerBound + shift..<range.upperBound + shift).clamped(to: new.indices)
    }
    valueParts = valueParts.map(moved)
    if !itemParts.isEmpty { itemParts = itemParts.map { ItemPart(range: moved($0.range), kind: $0.kind) } }
    bytes = new
  }

  /// Records that the current symbols of a bare word are active, so that symbols inserted later are not.
  mutating func rememberBareSymbols() {
    if bareSymbols == nil, isBare { bareSymbols = symbolPositions.map { _ in true } }
  }

  /// Records which symbols were typed outside quotes, given the word's unquoted ranges.
  package mutating func markBareSymbols(in ranges: [Range<Int>]) {
    guard ranges.contains(where: { bytes[$0].contains(where: Self.isSymbol) }) else { return }
    var rest = ranges[...]
    bareSymbols = symbolPositions.map { position in
      rest = rest.drop { $0.upperBound <= position }
      return rest.first?.contains(position) == true
    }
  }

  /// The positions of all symbols, except those in expansions and in the values of variables.
  private var symbolPositions: [Int] {
    var parts = (valueParts + expansions.map(\.range)).sorted { $0.lowerBound < $1.lowerBound }[...]
    return bytes.indices.filter { index in
      guard Self.isSymbol(bytes[index]) else { return false }
      parts = parts.drop { $0.upperBound <= index }
      return parts.first?.contains(index) != true
    }
  }
}
