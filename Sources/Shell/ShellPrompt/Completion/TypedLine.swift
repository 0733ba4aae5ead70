import ShellCore
import ShellFlags
import ShellLanguage

/// A line that is being typed, split at the word under the cursor.
///
///     get /app/st▏/port@3 --hex
///     words    get
///     typed    /app/st
///     rest     /port
///     suffix   @3
struct TypedLine: Sendable {
  /// The complete words of the statement at the cursor.
  var words: [Word]
  /// The part of the current word before the cursor.
  var typed: [UInt8]
  /// The part of the name that follows the cursor.
  private(set) var rest: [UInt8] = []
  /// The remainder of the word after `rest`, as typed. It starts at the first wildcard, revision or variable.
  private(set) var suffix = ""
  /// The start and the end of the word, as UTF-8 offsets into the line.
  let start: Int
  private(set) var end: Int
  /// True if the part before the cursor has no quotes or backslashes.
  let isBare: Bool
  /// True if the word's last character is in quotes, so that a slash there doesn't stand for a directory.
  private(set) var endsQuoted = false
  /// The partial variable name that `typed` ends in, such as `po` in `/app/$po`.
  var variable: [UInt8]?
  /// The quote that is open at the cursor.
  var quote: Character?
  /// True if the rest of the word closes that quote.
  private(set) var closesQuote = false

  var isInsideWord: Bool { !rest.isEmpty || !suffix.isEmpty }

  /// Nil if there is nothing to complete: in a comment, a here-document, or after an error.
  ///
  /// - Parameter cursor: a UTF-8 offset; nil for the end of the text.
  init?(_ text: some StringProtocol, cursor: Int? = nil, rule: SystemLineRule = .firstWordOnly) {
    var line = Array(text.utf8)
    // The text from `each` on is etch's again, even after a `!`.
    if let loop = LoopText.find(in: Array(line.prefix(cursor ?? line.count))) {
      line = LoopText.blanking(line, upTo: loop.each)
    }
    let head = line.prefix(cursor ?? line.count)
    var tokenizer = Tokenizer(rule: rule)
    guard tokenizer.feed(head), let unfinished = tokenizer.unfinished else { return nil }
    words = unfinished.words
    typed = unfinished.typed.bytes
    isBare = unfinished.typed.origin == .bare
    // In `"$name"▏`, the line ends in a quote rather than in the name, so there is no variable to complete.
    if let name = unfinished.typed.typedVariable, head.suffix(name.count + 1) == typed.suffix(name.count + 1) {
      variable = Array(name)
    }
    quote = unfinished.quote
    var lineStart = 0
    for _ in 1..<unfinished.typed.line { lineStart = line[lineStart...].firstIndex(of: UInt8(ascii: "\n"))! + 1 }
    start = lineStart + unfinished.typed.column - 1
    end = head.count
    guard end < line.count else { return }
    let isBeforeOperator = quote == nil && head.last != UInt8(ascii: "\\") && "|<>&".utf8.contains(line[end])
    if !isBeforeOperator { readRestOfWord(in: line, after: tokenizer) }
  }

  private mutating func readRestOfWord(in line: [UInt8], after tokenizer: Tokenizer) {
    let cursor = end
    var tokenizer = tokenizer
    var openQuote = quote
    while end < line.count, tokenizer.feed(line[end...end]), tokenizer.place != .gap {
      openQuote = tokenizer.unfinished?.quote
      end += 1
    }
    // If the quote is never closed, end the word at the next space, so that it doesn't swallow the later arguments.
    if openQuote != nil { end = line[cursor...].firstIndex(where: RequestLine.isBlank) ?? line.count }
    guard var word = Self.word(line[start..<end], closedBy: openQuote) else {
      end = cursor
      return
    }
    if end > cursor, word.endsBare, word.bytes.last == UInt8(ascii: ";") {
      end -= 1  // The semicolon separates commands, and is not part of the name.
      word.rewrite(to: word.bytes.dropLast())
    }
    // Keep only the prefix that `typed` shares with the whole word, because the cursor may split an escape sequence.
    typed = zip(typed, word.bytes).prefix { $0 == $1 }.map(\.0)
    closesQuote = quote != nil && openQuote == nil
    endsQuoted = !word.endsBare
    let nameEnd = word.bytes.indices.dropFirst(typed.count).first(where: word.endsName) ?? word.bytes.count
    rest = Array(word.bytes[typed.count..<nameEnd])
    if nameEnd < word.bytes.count { suffix = word.part(nameEnd..<word.bytes.count).sourceText }
  }

  private static func word(_ source: ArraySlice<UInt8>, closedBy quote: Character?) -> Word? {
    let text = "- " + String(decoding: source, as: UTF8.self) + (quote.map(String.init) ?? "")
    // Tokenize the word between two dummy words, so that a final `&` is not taken for the background operator.
    guard let words = try? Tokenizer.firstStatement(in: text + " -")?.words, words.count == 3 else { return nil }
    return words[1]
  }
}

extension Tokenizer {
  /// Reads more input, and returns false after an error.
  mutating func feed(_ bytes: ArraySlice<UInt8>) -> Bool {
    var position = 0
    return bytes.withUnsafeBufferPointer { buffer in
      do {
        while try next(buffer, &position) != nil {}
        return true
      } catch {
        return false
      }
    }
  }
}

extension Word {
  /// True if a wildcard, a revision or a variable begins at this position.
  fileprivate func endsName(at index: Int) -> Bool {
    if bytes[index] == UInt8(ascii: "$") { return variableParts.contains { $0.contains(index) } }
    guard activeSymbols.contains(index) else { return false }  // Only an unquoted wildcard or `@` counts.
    return Self.isWildcard(bytes[index]) || TypedRevision(bytes[(index + 1)...], withTimes: true) != nil
  }
}
