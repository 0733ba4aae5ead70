/// JSON that is typed without quotes.
extension Tokenizer {
  var isJSON: Bool { if case .json = mode { true } else { false } }

  mutating func takeJSON() {
    countLines(of: heldBack)
    current = heldBack
    template = Word.Template(json: heldBack).map { ($0, heldBack.count) }
    verbatim = heldBack
    heldBack = []
    bareCount = 0
    endQuote()
  }

  mutating func countLines(of text: [UInt8]) {
    let newline = UInt8(ascii: "\n")
    line += text.count { $0 == newline }
    consumedOfLine = text.lastIndex(of: newline).map { text.count - $0 - 1 } ?? wordStart.column - 1 + text.count
  }

  /// The error for JSON on several lines. Its lines must not run as commands.
  mutating func refuseJSON(isClosed: Bool) -> ShellError {
    let place = Word([], line: wordStart.line, column: wordStart.column)
    countLines(of: heldBack)
    reset()
    mode = isClosed ? .skip : .gap
    return .badArguments(
      isClosed ? "the multi-line value is not valid JSON" : "the opening bracket is never closed",
      remedy: "to store the value exactly as typed, enclose it in single quotes or use a here-document (<<EOF)",
      at: place)
  }

  /// Reads text that began like JSON, but isn't, as ordinary words. After a line break in it, there can only be spaces
  /// and the start of the next command.
  ///
  /// - Returns: the statement that the text ends.
  mutating func readHeldBack() throws(ShellError) -> Statement? {
    let text = heldBack
    heldBack = []
    consumedOfLine = wordStart.column - 1
    mode = .bare
    isRereading = true
    defer {
      isRereading = false
      tailIsReread = false
    }
    var position = 0
    return try text.withUnsafeBufferPointer { buffer throws(ShellError) in
      // The rest of the text, after a statement or an error, contains no other statement.
      defer { while position < buffer.count { _ = try? next(buffer, &position) } }
      return try next(buffer, &position)
    }
  }
}
