extension Tokenizer {
  /// Splits a complete text into statements.
  public static func statements(
    in text: String, rule: SystemLineRule = .firstWordOnly, continuation: Continuation? = nil
  ) throws(ShellError) -> [Statement] {
    var tokenizer = Tokenizer(rule: rule, continuation: continuation)
    let bytes = Array(text.utf8)
    var position = 0
    var found: [Statement] = []
    try bytes.withUnsafeBufferPointer { buffer throws(ShellError) in
      while let statement = try tokenizer.next(buffer, &position) { found.append(statement) }
    }
    if let last = try tokenizer.finish() { found.append(last) }
    return found
  }

  /// The statement that a text begins with; nil if it has none.
  public static func firstStatement(in text: String, rule: SystemLineRule = .firstWordOnly) throws(ShellError)
    -> Statement?
  {
    try firstStatement(in: Array(text.utf8), line: 1, rule: rule)
  }

  /// - Parameter line: the number of the text's first line.
  package static func firstStatement(in text: [UInt8], line: Int, rule: SystemLineRule) throws(ShellError) -> Statement?
  {
    var tokenizer = Tokenizer(line: line, rule: rule)
    var position = 0
    let first = try text.withUnsafeBufferPointer { buffer throws(ShellError) in
      try tokenizer.next(buffer, &position)
    }
    if let first { return first }
    return try tokenizer.finish()
  }

  /// The last word of a text, quoted as necessary, with its variables. Nil if there is none, or if it is a
  /// here-document.
  public static func lastWord(of text: String, rule: SystemLineRule = .firstWordOnly) -> String? {
    guard let word = (try? statements(in: text, rule: rule))?.last?.words.last, word.origin != .hereDocument else {
      return nil
    }
    return Quoting.quoted(word)
  }

  /// True if the text needs another line: it ends inside a quote, a here-document or a continued line.
  public static func isIncomplete(
    _ text: String, rule: SystemLineRule = .firstWordOnly, continuation: Continuation? = nil
  ) -> Bool {
    var tokenizer = Tokenizer(rule: rule, continuation: continuation)
    let bytes = Array(text.utf8) + [UInt8(ascii: "\n")]
    var position = 0
    do {
      try bytes.withUnsafeBufferPointer { buffer throws(ShellError) in
        while try tokenizer.next(buffer, &position) != nil {}
      }
    } catch {
      return false
    }
    return tokenizer.isInStatement
  }
}
