import ShellLanguage

/// The line up to the cursor, split into words.
struct TypedLine: Sendable {
  /// The complete words of the statement at the cursor.
  var words: [Word]
  /// The part of the current word before the cursor.
  var typed: [UInt8]
  /// The start of that word, as a UTF-8 offset into the line.
  var start: Int
  /// The start of a variable's name at the end of that part.
  var variable: [UInt8]?
  /// The quote that is open at the cursor.
  var quote: Character?

  /// Nil if there is nothing to complete: in a comment, a here-document, or after an error.
  init?(_ text: some StringProtocol, rule: SystemLineRule = .firstWordOnly) {
    var tokenizer = Tokenizer(rule: rule)
    let bytes = Array(text.utf8)
    var position = 0
    do {
      try bytes.withUnsafeBufferPointer { buffer throws(ShellError) in
        while try tokenizer.next(buffer, &position) != nil {}
      }
    } catch {
      return nil
    }
    guard let found = tokenizer.unfinished else { return nil }
    words = found.words
    typed = found.typed.bytes
    // After a closing quote, the name is complete.
    if let name = found.typed.typedVariable, bytes.suffix(name.count + 1) == typed.suffix(name.count + 1) {
      variable = Array(name)
    }
    quote = found.quote
    var lineStart = 0
    for _ in 1..<found.typed.line { lineStart = bytes[lineStart...].firstIndex(of: UInt8(ascii: "\n"))! + 1 }
    start = lineStart + found.typed.column - 1
  }
}
