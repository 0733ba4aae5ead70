import ShellLanguage

/// What follows a `$`. An expansion such as `$(…)` stays in its word as it was typed, and counts as a quote.
extension Tokenizer {
  /// Reads the byte after `$`, or after `${` and a part of a name.
  mutating func readAfterDollar(_ byte: UInt8, _ position: inout Int, _ column: Int) {
    let isQuoted = place == .quoted
    if case .braces = mode {
      if Word.isNameCharacter(byte) {
        current.append(byte)
        return position += 1
      }
      if current.last != UInt8(ascii: "{"), ExpansionExtent.beginsModifier(byte) {
        return beginExpansion(inBraces: true, before: column)
      }
    } else if byte == UInt8(ascii: "'"), !isQuoted {
      position += 1
      return openQuote(.ansi, column - 1)
    } else {
      current.append(UInt8(ascii: "$"))
      if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "(") {
        let hadQuote = countBeforeQuote != nil
        current.append(byte)
        position += 1
        if byte == UInt8(ascii: "{") { return mode = .braces(isQuoted: isQuoted) }
        beginExpansion(inBraces: false, before: column + 1)
        if !hadQuote { verbatim.removeLast() }  // The caller keeps the source of the byte that was consumed.
        return
      }
    }
    variables.recordDollar()
    mode = isQuoted ? .double : .bare
  }

  /// Begins an expansion at the current word's last `$`.
  private mutating func beginExpansion(inBraces: Bool, before column: Int) {
    let isQuoted = place == .quoted
    let start = current.lastIndex(of: UInt8(ascii: "$")) ?? 0
    let opening = Array(current[start...])
    if isQuoted {
      variables.end(at: start)
    } else {
      let hadQuote = countBeforeQuote != nil
      current.removeLast(opening.count)
      openQuote(.expansion, column - opening.count)
      current += opening
      if !hadQuote { verbatim += opening }
    }
    let place = Word.ExpansionPlace(
      range: start..<start, isQuoted: isQuoted, line: line, column: column - opening.count)
    openExpansion = (place, ExpansionExtent(inBraces: inBraces))
    mode = .expansion
  }

  /// Reads up to the end of the expansion or of the input. Leaves a NUL byte to the caller, which refuses it.
  mutating func readExpansion(_ input: UnsafeBufferPointer<UInt8>, _ position: inout Int, _ lineStart: inout Int) {
    guard var (place, extent) = openExpansion.take() else { return }
    while position < input.count, input[position] != 0 {
      let byte = input[position]
      current.append(byte)
      position += 1
      if byte == UInt8(ascii: "\n") { startLine(position, &lineStart) }
      guard extent.consume(byte) else { continue }
      place.range = place.range.lowerBound..<current.count
      expansions.append(place)
      endQuote()
      if place.isQuoted { mode = .double }
      return
    }
    openExpansion = (place, extent)
  }

  /// The number of bytes after the `$(` in which the input ends; nil if it ends elsewhere.
  var lengthOfOpenSubstitution: Int? {
    guard case .expansion = mode, let start = openExpansion?.place.range.lowerBound else { return nil }
    let text = current[start...]
    return text.starts(with: "$(".utf8) && !text.starts(with: "$((".utf8) ? text.count - 2 : nil
  }

  var unclosedExpansion: ShellError {
    let start = openExpansion?.place
    let opening = current.dropFirst(start?.range.lowerBound ?? 0).prefix(2)
    return .badArguments(
      "the \(String(decoding: opening, as: UTF8.self)) is never closed",
      cause: "the rest of the input was read as a part of it",
      remedy: "close it and each quote in it; to keep the text as typed, use single quotes",
      at: Word([], line: start?.line ?? line, column: start?.column ?? 1))
  }

  /// Reads a text as one word, with its quotes, variables and expansions. Spaces and operators are a part of it.
  static func word(in text: ArraySlice<UInt8>, at place: Word) throws(ShellError) -> Word {
    var tokenizer = Tokenizer(at: place)
    tokenizer.readsOneWord = true
    tokenizer.wordStart = (place.line, place.column)
    tokenizer.quoteStart = (0, 0)
    tokenizer.countBeforeQuote = 0
    tokenizer.mode = .bare
    _ = try tokenizer.read(text)
    return try tokenizer.finish()?.words.first ?? Word([], line: place.line, column: place.column)
  }
}
