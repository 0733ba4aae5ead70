import ShellLanguage

extension Tokenizer {
  /// - Parameter place: a word whose position and span tell where the text begins in the input.
  init(at place: Word, rule: SystemLineRule = .firstWordOnly, continuation: LineContinuation? = nil) {
    self.init(line: place.line, rule: rule, continuation: continuation)
    consumedOfLine = place.column - 1
    offset = place.span.lowerBound
  }

  /// Splits a complete text into statements.
  static func statements(
    in text: String, rule: SystemLineRule = .firstWordOnly, continuation: LineContinuation? = nil
  ) throws(ShellError) -> [Statement] {
    var tokenizer = Tokenizer(rule: rule, continuation: continuation)
    return try tokenizer.readToEnd(Array(text.utf8)[...])
  }

  mutating func readToEnd(_ bytes: ArraySlice<UInt8>) throws(ShellError) -> [Statement] {
    try read(bytes) + [finish()].compactMap(\.self)
  }

  /// The statement that a text begins with; nil if it has none.
  static func firstStatement(in text: ArraySlice<UInt8>, at place: Word = Word([]), rule: SystemLineRule)
    throws(ShellError) -> Statement?
  {
    var tokenizer = Tokenizer(at: place, rule: rule)
    var position = 0
    let first = try text.withUnsafeBufferPointer { buffer throws(ShellError) in
      try tokenizer.next(buffer, &position)
    }
    if let first { return first }
    return try tokenizer.finish()
  }

  /// Reads more input, and returns the statements that it completes.
  mutating func read(_ bytes: ArraySlice<UInt8>) throws(ShellError) -> [Statement] {
    var position = 0
    var found: [Statement] = []
    try bytes.withUnsafeBufferPointer { buffer throws(ShellError) in
      while let statement = try next(buffer, &position) { found.append(statement) }
    }
    return found
  }
}
