import ShellLanguage

extension Word {
  /// True if the last character is a semicolon outside quotes.
  package var endsInSemicolon: Bool { endsBare && bytes.last == UInt8(ascii: ";") }

  /// True if the word is this keyword. A quoted word never is.
  package func isKeyword(_ name: String) -> Bool { origin == .bare && text == name }

  /// The pipe or redirection operator that this word spells; its command may still treat it as text.
  ///
  /// Nil for a command-line argument, which must have been quoted to get past the calling shell.
  package var sign: Statement.Tail.Operator? {
    guard bytes.count <= 2, bytes.first?.isOperatorSign == true, origin == .bare, endsBare else { return nil }
    return Statement.Tail.Operator(rawValue: text)
  }
}
