import ShellLanguage

// Splits a text that is complete. A script arrives in pieces, and `ScriptReader` splits it.
extension Parser {
  package func statements(in text: String, continuation: LineContinuation? = nil) throws(ShellError)
    -> [Statement]
  {
    try Tokenizer.statements(in: text, rule: systemLineRule, continuation: continuation)
  }

  /// The statement that a text begins with; nil if it has none.
  package func firstStatement(in text: String) throws(ShellError) -> Statement? {
    try Tokenizer.firstStatement(in: Array(text.utf8)[...], rule: systemLineRule)
  }

  /// The last word of a text, quoted as necessary, with its variables. Nil if there is none, or if it is a
  /// here-document.
  package func lastWord(of text: String) -> String? {
    guard let word = (try? statements(in: text))?.last?.words.last, word.origin != .hereDocument else { return nil }
    return Quoting.quoted(word)
  }

  /// True if the text needs another line: it ends inside a quote, a here-document, a continued line or a block.
  package func isIncomplete(_ text: String, continuation: LineContinuation? = nil) -> Bool {
    var tokenizer = Tokenizer(rule: systemLineRule, continuation: continuation)
    guard let lines = try? tokenizer.read(ArraySlice(text.utf8) + [UInt8(ascii: "\n")]) else { return false }
    return tokenizer.isInStatement || Outline(lines, self).isOpen
  }
}
