import ShellLanguage

/// The sign that begins a pipe or a redirection.
package enum Operator: String, Sendable { case pipe = "|", write = ">", append = ">>", read = "<" }

extension Word {
  /// The operator that this word spells; its command may still treat it as text.
  ///
  /// Nil for a command-line argument, which must have been quoted to get past the calling shell.
  var sign: Operator? {
    guard bytes.count <= 2, bytes.first?.isOperatorSign == true, origin == .bare, endsBare else { return nil }
    return Operator(rawValue: text)
  }

  /// True for a word such as `/a|jq`, whose `|` a Unix shell would take for a pipe.
  package var hasUnquotedPipe: Bool { origin == .bare && bytes.contains(UInt8(ascii: "|")) }

  /// True if the last character is a semicolon outside quotes.
  var endsInSemicolon: Bool { endsBare && bytes.last == UInt8(ascii: ";") }

  /// True for `&&`, `||` and `|` outside quotes.
  var joinsCommands: Bool { bytes.count <= 2 && isBare && valueParts.isEmpty && ["&&", "||", "|"].contains(text) }

  /// True for a separator, and for a keyword such as `then` if it is the first word of its command.
  @inline(__always) func mayPrecedeCommand(isFirst: Bool) -> Bool {
    guard endsBare, let last = bytes.last else { return false }
    if last == UInt8(ascii: ";") { return true }
    if last == UInt8(ascii: "&") || last == UInt8(ascii: "|") { return bytes.count == 2 && joinsCommands }
    return isFirst && Keyword(self)?.precedesCommand == true
  }

  /// True for JSON typed without outer quotes, the only word without expansions whose quoted source equals its bytes.
  package var isUnquotedJSON: Bool { quotedSource == bytes && !endsBare && expansions.isEmpty }

  /// True if the word was typed with a backslash and a space or tab at its end.
  var endsInEscapedBlank: Bool {
    guard let last = bytes.last, RequestLine.isBlank(last), origin != .hereDocument else { return false }
    return quotedSource?.last == last
  }
}

extension UInt8 {
  /// True for `|`, `<` and `>`. This runs for every byte of a script's keys, where a search in a string is too slow.
  var isOperatorSign: Bool {
    self == UInt8(ascii: "|") || self == UInt8(ascii: "<") || self == UInt8(ascii: ">")
  }
}

extension ArraySlice<Word> {
  /// The source text of words that end a statement.
  var finalText: [UInt8] {
    guard let index = firstIndex(where: { $0.followingText != nil }) else { return typedText }
    return self[...index].typedText + (self[index].followingText?.words ?? [])
  }
}
