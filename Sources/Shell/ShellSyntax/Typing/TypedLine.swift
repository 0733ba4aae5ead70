import ShellLanguage

/// A line that is being typed, split at the word under the cursor.
///
///     get /app/st▏/port@3 --hex
///     words    get
///     typed    /app/st
///     rest     /port
///     suffix   @3
package struct TypedLine: Sendable {
  /// The complete words of the command at the cursor. After `| each` or `| put`, they begin with that keyword.
  package var words: [Word]
  /// The part of the current word before the cursor.
  package var typed: [UInt8]
  /// The part of the name that follows the cursor.
  package private(set) var rest: [UInt8] = []
  /// The remainder of the word after `rest`, as typed. It starts at the first wildcard, revision or variable.
  package private(set) var suffix = ""
  /// The start and the end of the word, as UTF-8 offsets into the line.
  package let start: Int
  package private(set) var end: Int
  /// True if the part before the cursor has no quotes or backslashes.
  package let isBare: Bool
  /// True if the word's last character is in quotes, so that a slash there doesn't stand for a directory.
  package private(set) var endsQuoted = false
  /// The partial variable name that `typed` ends in, such as `po` in `/app/$po`.
  package var variable: [UInt8]?
  /// The quote that is open at the cursor.
  package var quote: Character?
  /// True if the rest of the word closes that quote.
  package private(set) var closesQuote = false

  /// True if the words are those of a `| put`, which takes no value.
  package let isPipedPut: Bool

  /// The variables of the loops before the cursor.
  package let loopVariables: [String]

  package var isInsideWord: Bool { !rest.isEmpty || !suffix.isEmpty }

  /// Nil if there is nothing to complete: in a comment, a here-document, or after an error.
  ///
  /// - Parameters:
  ///   - cursor: a UTF-8 offset; nil for the end of the text.
  ///   - isRevision: tells whether the text after an `@` is a revision, and so not a part of the name.
  package init?(
    _ text: some StringProtocol, cursor: Int? = nil, _ parser: Parser,
    isRevision: (ArraySlice<UInt8>) -> Bool = { _ in false }
  ) {
    var line = Array(text.utf8)
    let head = line.prefix(cursor ?? line.count)
    guard let command = LastCommand(in: head, parser), let unfinished = command.tokenizer.unfinished else { return nil }
    let tokenizer = command.tokenizer
    // Leave out the bracket that closes a `$(…)`.
    if let end = command.substitutionStart.flatMap({ ExpansionExtent.end(in: line[$0...]) }), end > head.count {
      line.removeSubrange((end - 1)...)
    }
    isPipedPut = command.isPipedPut
    loopVariables = command.loopVariables
    words = unfinished.words
    typed = unfinished.typed.bytes
    isBare = unfinished.typed.origin == .bare
    // In `"$name"▏`, the line ends in a quote rather than in the name, so there is no variable to complete.
    if let name = unfinished.typed.typedVariable, head.suffix(name.count + 1) == typed.suffix(name.count + 1) {
      variable = Array(name)
    }
    quote = unfinished.quote
    start = unfinished.typed.span.lowerBound
    end = head.count
    guard end < line.count else { return }
    let isBeforeOperator = quote == nil && head.last != UInt8(ascii: "\\") && "|<>&".utf8.contains(line[end])
    if !isBeforeOperator { readRestOfWord(in: line, after: tokenizer, isRevision) }
  }

  /// The text of the word up to and including the quote that is open at the cursor: as typed, and unquoted.
  package func openingQuote(in text: String, cursor: Int) -> (source: String, bytes: [UInt8])? {
    let source = Array(text.utf8)[start..<cursor]
    var tokenizer = Tokenizer()
    var opening: (source: String, bytes: [UInt8])?
    for index in source.indices {
      let wasQuoted = tokenizer.place == .quoted
      guard (try? tokenizer.read(source[index...index])) != nil else { return nil }
      guard !wasQuoted, tokenizer.place == .quoted, let word = tokenizer.unfinished?.typed else { continue }
      opening = (String(decoding: source[...index], as: UTF8.self), word.bytes)
    }
    return opening
  }

  private mutating func readRestOfWord(
    in line: [UInt8], after tokenizer: Tokenizer, _ isRevision: (ArraySlice<UInt8>) -> Bool
  ) {
    let cursor = end
    var tokenizer = tokenizer
    var openQuote = quote
    while end < line.count, (try? tokenizer.read(line[end...end])) != nil, tokenizer.place != .gap {
      openQuote = tokenizer.unfinished?.quote
      end += 1
    }
    // If the quote is never closed, end the word at the next space, so that it doesn't swallow the later arguments.
    if openQuote != nil { end = line[cursor...].firstIndex(where: RequestLine.isBlank) ?? line.count }
    guard var word = Self.word(line[start..<end], closedBy: openQuote) else {
      end = cursor
      return
    }
    if end > cursor, word.endsInSemicolon {
      end -= 1  // The semicolon separates commands, and is not part of the name.
      word.rewrite(to: word.bytes.dropLast())
    }
    // Keep only the prefix that `typed` shares with the whole word, because the cursor may split an escape sequence.
    typed = zip(typed, word.bytes).prefix { $0 == $1 }.map(\.0)
    closesQuote = quote != nil && openQuote == nil
    endsQuoted = !word.endsBare
    let nameEnd =
      word.bytes.indices.dropFirst(typed.count).first { word.endsName(at: $0, isRevision) } ?? word.bytes.count
    rest = Array(word.bytes[typed.count..<nameEnd])
    if nameEnd < word.bytes.count { suffix = word.part(nameEnd..<word.bytes.count).sourceText }
  }

  private static func word(_ source: ArraySlice<UInt8>, closedBy quote: Character?) -> Word? {
    let text = "- " + String(decoding: source, as: UTF8.self) + (quote.map(String.init) ?? "")
    // Tokenize the word between two dummy words, so that a final `&` is not taken for the background operator.
    guard let words = try? Tokenizer.statements(in: text + " -").first?.words, words.count == 3 else { return nil }
    return words[1]
  }
}

extension Word {
  /// True if a wildcard, a revision or a variable begins at this position.
  fileprivate func endsName(at index: Int, _ isRevision: (ArraySlice<UInt8>) -> Bool) -> Bool {
    if bytes[index] == UInt8(ascii: "$") { return variableParts.contains { $0.contains(index) } }
    guard activeSymbols.contains(index) else { return false }  // Only an unquoted wildcard or `@` counts.
    return Self.isWildcard(bytes[index]) || isRevision(bytes[(index + 1)...])
  }
}
