import ShellLanguage

/// Quotes, and the escapes in them. A backslash outside quotes counts as a quote of one byte.
///
///     typed              a'b c'd
///     current            ab cd
///     countBeforeQuote   1           the bytes before the first quote; nil until there is a quote
///     countAtQuoteEnd    4           the bytes up to the end of the last one
extension Tokenizer {
  /// True if the byte never needs escaping. A backslash before it, as in `C:\temp`, was probably meant literally.
  static func isOrdinary(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"),
      UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "/"), UInt8(ascii: "+"), UInt8(ascii: "%"),
      0x80...:
      true
    default: false
    }
  }

  /// True if a quote at this position is probably part of the value, as in `{port:"x"}` or `a["b"]`, rather than shell
  /// quoting, as in `--key="a b"`.
  var isInData: Bool {
    guard let first = current.first, let last = current.last else { return false }
    if current.starts(with: Array("<<".utf8)) { return false }  // A here-document, as in `<<'EOF'`.
    let beginsBare = countBeforeQuote != 0
    let endsBare = countBeforeQuote == nil || current.count > countAtQuoteEnd
    let beginsLikeData = JSONExtent.begins(with: first) || first == UInt8(ascii: "<")  // JSON or XML.
    let followsBracket = JSONExtent.begins(with: last)
    return (beginsBare && beginsLikeData) || (endsBare && followsBracket)
  }

  mutating func openQuote(_ mode: Mode, _ column: Int) {
    switch mode {
    case .single, .double: if isInData { losesCharacters = true }  // Removing these quotes alters the data.
    default: break
    }
    endBareRange()
    if countBeforeQuote == nil {
      countBeforeQuote = current.count
      verbatim = current
      if case .ansi = mode { verbatim.append(UInt8(ascii: "$")) }  // The `$` of `$'…'` is not in `current`.
    }
    quoteStart = (line, column)
    variables.end(at: current.count)  // Start a new part, because a variable's name cannot continue across a quote.
    variables.begin(at: current.count)
    self.mode = mode
  }

  /// Records the bytes since the last quote, in which wildcards and `@` keep their meaning.
  mutating func endBareRange() {
    let start = countBeforeQuote == nil ? 0 : countAtQuoteEnd
    if start < current.count { bareRanges.append(start..<current.count) }
    countAtQuoteEnd = current.count
  }

  mutating func endQuote() {
    countAtQuoteEnd = current.count
    variables.begin(at: current.count)
    mode = .bare
  }

  /// Reads quoted text up to and including its closing quote, or the next backslash or `$`.
  mutating func readQuoted(
    _ input: UnsafeBufferPointer<UInt8>, _ position: inout Int, _ lineStart: inout Int
  ) {
    let isDoubleQuoted = if case .double = mode { true } else { false }
    let hasEscapes = if case .single = mode { false } else { true }
    let closingQuote = isDoubleQuoted ? UInt8(ascii: "\"") : UInt8(ascii: "'")
    let start = position
    let firstLine = line
    while position < input.count {
      let byte = input[position]
      let beginsEscape = hasEscapes && byte == UInt8(ascii: "\\")
      if byte == closingQuote || beginsEscape || byte == 0 || (isDoubleQuoted && byte == UInt8(ascii: "$")) { break }
      position += 1
      if byte == UInt8(ascii: "\n") { startLine(position, &lineStart) }
    }
    let text = UnsafeBufferPointer(rebasing: input[start..<position])
    if line == firstLine {
      current.append(contentsOf: text)
    } else {
      var lines = (isAfterQuotedReturn ? [current.removeLast()] : []) + text
      lines.replaceWindowsLineEnds()
      current += lines
    }
    isAfterQuotedReturn = position == input.count && text.last == UInt8(ascii: "\r")
    // Stop at the end of the input or at a NUL byte. The caller then waits for more input, or refuses the byte.
    guard position < input.count, input[position] != 0 else { return }
    if input[position] == UInt8(ascii: "$") {
      position += 1
      return mode = .dollar(isQuoted: true)
    }
    variables.end(at: current.count)
    if input[position] == closingQuote {
      endQuote()
    } else {
      mode = isDoubleQuoted ? .doubleEscape : .ansiEscape
    }
    countAtQuoteEnd = current.count
    position += 1
  }

  /// Reads the byte after a backslash in `$'…'`.
  mutating func readEscape(_ byte: UInt8, _ column: Int) throws(ShellError) {
    mode = .ansi
    switch byte {
    case UInt8(ascii: "n"): current.append(10)
    case UInt8(ascii: "t"): current.append(9)
    case UInt8(ascii: "r"): current.append(13)
    case UInt8(ascii: "a"): current.append(7)
    case UInt8(ascii: "b"): current.append(8)
    case UInt8(ascii: "f"): current.append(12)
    case UInt8(ascii: "v"): current.append(11)
    case UInt8(ascii: "e"), UInt8(ascii: "E"): current.append(27)
    case UInt8(ascii: "\\"), UInt8(ascii: "'"), UInt8(ascii: "\""), UInt8(ascii: "?"): current.append(byte)
    case UInt8(ascii: "x"): mode = .ansiNumber(radix: 16, value: 0, digits: 0, limit: 2, isScalar: false)
    case UInt8(ascii: "u"): mode = .ansiNumber(radix: 16, value: 0, digits: 0, limit: 4, isScalar: true)
    case UInt8(ascii: "U"): mode = .ansiNumber(radix: 16, value: 0, digits: 0, limit: 8, isScalar: true)
    case UInt8(ascii: "0")...UInt8(ascii: "7"):
      let value = UInt32(byte - UInt8(ascii: "0"))
      mode = .ansiNumber(radix: 8, value: value, digits: 1, limit: 3, isScalar: false)
    default:
      let location = Word([], line: line, column: column - 1)
      abandon()
      throw .badArguments(
        "\\\(Quoting.shown([byte])) is not a valid escape sequence in $'…'",
        remedy: "for a literal backslash, write \\\\", at: location)
    }
  }

  /// Reads one digit of an escape such as `\x1b`. A byte that isn't a digit ends the escape.
  mutating func readNumber(_ byte: UInt8, _ position: inout Int, _ column: Int) throws(ShellError) {
    guard case .ansiNumber(let radix, var value, var digits, let limit, let isScalar) = mode else { return }
    if let digit = Character(Unicode.Scalar(byte)).hexDigitValue, digit < radix {
      value = value * radix + UInt32(digit)
      digits += 1
      position += 1
      mode = .ansiNumber(radix: radix, value: value, digits: digits, limit: limit, isScalar: isScalar)
      if digits < limit { return }
    }
    mode = .ansi
    guard digits > 0, let bytes = Self.bytes(of: value, isScalar: isScalar) else {
      let location = Word([], line: line, column: column - digits)
      abandon()
      throw .badArguments("a numeric escape sequence in $'…' has no digits or is out of range", at: location)
    }
    current += bytes
  }

  /// Encodes the value of a numeric escape as UTF-8 or as a single byte. Returns nil if it is out of range.
  private static func bytes(of value: UInt32, isScalar: Bool) -> [UInt8]? {
    if isScalar { return Unicode.Scalar(value).map { Array(String($0).utf8) } }
    return UInt8(exactly: value).map { [$0] }
  }
}

extension [UInt8] {
  /// Replaces CRLF by LF, so that a script stores the same values wherever it was saved.
  mutating func replaceWindowsLineEnds() {
    if contains(UInt8(ascii: "\r")) { replace("\r\n".utf8, with: "\n".utf8) }
  }
}
