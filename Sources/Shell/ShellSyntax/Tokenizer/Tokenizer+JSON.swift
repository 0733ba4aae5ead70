import ShellLanguage

/// JSON that is typed without quotes.
extension Tokenizer {
  var isInJSON: Bool { if case .json = mode { true } else { false } }

  /// Accepts the buffered text as JSON. It becomes the current word, as if it had been quoted.
  mutating func takeJSON() {
    countLines(of: possibleJSON)
    possibleJSON.replaceWindowsLineEnds()
    current = possibleJSON
    template = Word.Template(json: possibleJSON).map { ($0, possibleJSON.count) }
    verbatim = possibleJSON
    possibleJSON = []
    countBeforeQuote = 0  // No unquoted bytes precede it.
    endQuote()
  }

  /// Advances the line and column counters past `text`, which begins at the start of the current word.
  mutating func countLines(of text: [UInt8]) {
    let newline = UInt8(ascii: "\n")
    line += text.count { $0 == newline }
    if let lastNewline = text.lastIndex(of: newline) {
      consumedOfLine = text.count - lastNewline - 1
    } else {
      consumedOfLine = wordStart.column - 1 + text.count
    }
  }

  /// Discards invalid multi-line JSON, so that its lines don't run as commands, and returns the error to report.
  mutating func refuseJSON(isClosed: Bool) -> ShellError {
    let location = Word([], line: wordStart.line, column: wordStart.column)
    countLines(of: possibleJSON)
    reset()
    mode = isClosed ? .skip : .gap  // After a closing bracket, discard the rest of the line too.
    return .badArguments(
      isClosed ? "the multi-line value is not valid JSON" : "the opening bracket is never closed",
      remedy: "to store the value exactly as typed, enclose it in single quotes or use a here-document (<<EOF)",
      at: location)
  }

  /// Tokenizes the buffered text again as ordinary words, after it has turned out not to be JSON.
  ///
  /// - Returns: the current statement, if a line break in the text ends it.
  mutating func rereadAsWords() throws(ShellError) -> Statement? {
    let text = possibleJSON
    possibleJSON = []
    consumedOfLine = wordStart.column - 1
    offset = wordOffset
    mode = .bare
    isRereading = true
    defer {
      isRereading = false
      tailBeganInReread = false
    }
    var position = 0
    return try text.withUnsafeBufferPointer { buffer throws(ShellError) in
      // If a statement ends early, tokenize the remaining bytes too. They are too few to complete another statement.
      defer { while position < buffer.count { _ = try? next(buffer, &position) } }
      return try next(buffer, &position)
    }
  }
}
