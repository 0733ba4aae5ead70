import ShellCore
import ShellLanguage

/// The parts of a comparison on a command line. A system shell needs it quoted whole, so it may be a single argument.
///
///     value(/a) = 'x y'         'value(/a) = x y'         'value("/a") = "x y"'
///
/// Within one argument, quotes are syntax only if the key has them, as in etcdctl. Otherwise they may belong to the
/// value, as in `it's` or in JSON.
struct TypedComparison {
  /// Each byte, and whether it was typed or came from a variable. Only typed bytes can be syntax.
  private typealias Text = ArraySlice<(byte: UInt8, isTyped: Bool)>

  private static let space = (byte: UInt8(ascii: " "), isTyped: true)
  private static let quotes = Array("\"'".utf8)

  /// The comparison as an error quotes it.
  var line: String { words.map(\.shown).joined(separator: " ") }
  private(set) var target = ""
  private(set) var key: [UInt8] = []
  /// True if the key begins with a name that `each` got from a listing.
  private(set) var hasListedKey = false
  private(set) var sign = ""
  private(set) var value: [UInt8] = []
  /// A warning for the user if quotes or spaces that look like syntax were taken literally.
  private(set) var ambiguityNote: String?
  /// The text between the quotes, if ``value`` has literal quotes around it.
  private(set) var unquotedValue: [UInt8]?
  private let words: ArraySlice<Word>

  init(_ words: ArraySlice<Word>) throws(ShellError) {
    self.words = words
    let texts = words.map { word in
      let valueParts = word.valueParts
      // Without the labels, each element would be cast at run time.
      return Text(
        word.bytes.indices.map { index in
          (byte: word.bytes[index], isTyped: !valueParts.contains { $0.contains(index) })
        })
    }
    guard let first = words.first, let open = texts[0].firstIndex(where: { $0 == (UInt8(ascii: "("), true) }) else {
      throw malformed(
        words.first?.valueParts.isEmpty == false ? "to compare a variable, write `[ \"$NAME\" = TEXT ]`" : nil)
    }
    target = String(decoding: first.bytes[..<open], as: UTF8.self)
    let rest = texts[0][(open + 1)...]
    let isKeyQuoted = rest.first.map { $0.isTyped && Self.quotes.contains($0.byte) } ?? false
    hasListedKey = first.hasListedName(at: rest.startIndex + (isKeyQuoted ? 1 : 0))
    // True if the word may still contain quotes that are syntax, because it comes from a system shell or is quoted from
    // before its `(`. In `value(/a)='""'`, the tokenizer has already removed those quotes.
    let hasRawQuotes =
      first.isFromCommandLine
      || first.quotedSource?.prefix { $0 != UInt8(ascii: "(") }.contains(where: Self.quotes.contains) == true
    if hasRawQuotes, let quoted = try readQuoted(rest) {
      key = quoted.bytes
      try readAfterQuotedKey(quoted.rest, then: texts.dropFirst())
    } else if hasRawQuotes, words.count == 1 {
      try readSingleArgument(rest)
    } else {
      value = try readKeyAndSign(words.count == 1 ? Self.splitAtSign(rest) : [rest] + texts.dropFirst()).map(\.byte)
    }
  }

  /// Reads a comparison that is one argument with an unquoted key. Quotes in its value are literal, except for `""`.
  private mutating func readSingleArgument(_ text: Text) throws(ShellError) {
    try refuseFurtherComparison(in: text)
    if text.prefix(2).elementsEqual(#"\""#.utf8, by: { $0 == ($1, true) }) {  // The key begins with a typed \".
      throw malformed("remove the backslashes before the quotes")
    }
    let literal = try readKeyAndSign(Self.splitAtSign(text))
    value = literal.map(\.byte)
    if (literal.prefix(1) + literal.suffix(1)).contains(where: { $0 == Self.space }) {
      ambiguityNote = "the extra spaces are part of the value that is compared"
    }
    if let quoted = try? readQuoted(literal), quoted.rest.isEmpty {
      if quoted.bytes.isEmpty {
        value = []
        ambiguityNote = nil
      } else {
        unquotedValue = quoted.bytes
        ambiguityNote = "the quotes are part of the value that is compared"
      }
    }
    if key.trimmed.count < key.count { ambiguityNote = "the spaces in the parentheses are part of the key" }
  }

  /// Sets `sign` and `value` from `text`, the rest of the word after a quoted key, and from the `others` after it.
  private mutating func readAfterQuotedKey(_ text: Text, then others: ArraySlice<Text>) throws(ShellError) {
    guard text.first?.byte == UInt8(ascii: ")") else { throw malformed() }
    var rest = try readSign(after: text.dropFirst().drop { $0 == Self.space }, then: others)
    if others.isEmpty { rest = rest.drop { $0 == Self.space } }
    if let quoted = try readQuoted(rest) {
      try refuseFurtherComparison(in: [Self.space] + quoted.rest)
      guard quoted.rest.isEmpty else { throw malformed("remove the text after the value") }
      value = quoted.bytes
    } else {
      if others.isEmpty {
        try refuseFurtherComparison(in: rest)
        while let last = rest.last, last == Self.space { rest.removeLast() }
      }
      value = rest.map(\.byte)
    }
  }

  /// Sets `key` and `sign`, and returns the value.
  private mutating func readKeyAndSign(_ texts: [Text]) throws(ShellError) -> Text {
    let head = texts[0]
    // The key may contain parentheses, so it ends at the last `)` that precedes an operator or the end of the word.
    let close = head.indices.last {
      head[$0] == (UInt8(ascii: ")"), true) && ($0 + 1 == head.endIndex || Self.isSign(head[$0 + 1]))
    }
    guard let close else { throw malformed() }
    key = head[..<close].map(\.byte)
    return try readSign(after: head[(close + 1)...], then: texts.dropFirst())
  }

  /// Sets `sign` from `attached`, the rest of the key's word, or else from the next word. Returns the value.
  private mutating func readSign(after attached: Text, then others: ArraySlice<Text>) throws(ShellError) -> Text {
    var others = others
    guard let text = attached.isEmpty ? others.popFirst() : attached else { throw malformed() }
    sign = String(decoding: text.prefix(while: Self.isSign).map(\.byte), as: UTF8.self)
    var value = text.drop(while: Self.isSign)
    if value.isEmpty {
      // An empty value needs quotes: `value(/a) = ''`.
      if others.isEmpty, words.last?.origin == .bare { throw malformed() }
      value = others.popFirst() ?? []
    }
    guard others.isEmpty else { throw malformed() }
    return value
  }

  /// Splits `/a) = x y` at the spaces around its operator, if it has them.
  private static func splitAtSign(_ text: Text) -> [Text] {
    let parts = text.split(omittingEmptySubsequences: false) { $0 == space }
    let sign = zip(parts, parts.dropFirst()).first { before, part in
      before.last?.byte == UInt8(ascii: ")") && !part.isEmpty && part.allSatisfy(isSign)
    }.map { _, part in part }
    guard let sign else { return [text] }
    let hasEarlierSign = text[..<sign.startIndex].drop { $0.byte != UInt8(ascii: ")") }.contains(where: isSign)
    if hasEarlierSign { return [text] }  // As in `/a)=f(x) = y`, where the spaces belong to the value.
    return [text[..<sign.startIndex].dropLast(), sign, text[sign.endIndex...].dropFirst()]
  }

  /// Reads `'text'`, or `"text"` with Go's escapes, and the spaces around it. Nil if there is no opening quote.
  private func readQuoted(_ text: Text) throws(ShellError) -> (bytes: [UInt8], rest: Text)? {
    var rest = text.drop { $0 == Self.space }
    guard let quote = rest.popFirst(), quote.isTyped, Self.quotes.contains(quote.byte) else { return nil }
    let backslash = UInt8(ascii: "\\")
    let doubleQuote = UInt8(ascii: "\"")
    var literal = [doubleQuote]  // Either kind of string is rewritten as a Go literal, for `GoString` to decode.
    while let next = rest.popFirst() {
      if next == quote {
        do {
          return (try GoString.parse(literal + [doubleQuote], from: 0).value, rest.drop { $0 == Self.space })
        } catch {
          throw malformed(error.remedy)
        }
      } else if next == (backslash, true), quote.byte == doubleQuote, let escaped = rest.popFirst() {
        literal += [backslash, escaped.byte]
      } else {
        literal += next.byte == backslash || next.byte == doubleQuote ? [backslash, next.byte] : [next.byte]
      }
    }
    throw malformed("add the closing quote")
  }

  /// Throws if the text contains a second comparison, such as ` && mod(/b) > 1`, which would pass as part of the value.
  private func refuseFurtherComparison(in text: Text) throws(ShellError) {
    let typed = String(decoding: text.filter(\.isTyped).map(\.byte), as: UTF8.self)
    guard typed.contains("("),
      typed.contains(
        /[\s&|,;][(!]*(?:ver(?:sion)?|c(?:reate)?|m(?:od)?|val(?:ue)?|lease|number|count|cluster)\([^()]*\)\s*[=!<>]/)
    else { return }
    throw malformed("quote each comparison separately, or else only the value")
  }

  private static func isSign(_ piece: Text.Element) -> Bool { piece.isTyped && Comparison.isSign(piece.byte) }

  private func malformed(_ remedy: String? = nil) -> ShellError {
    ShellError(
      "malformed comparison: \(line)",
      remedy: remedy ?? "use the form `value(/app/port) = 8080` or `mod(/app/port) = 3`", at: words.first)
  }
}

extension Invocation {
  /// Tells the user if quotes or spaces were taken literally. That is no error, as a stored JSON string has quotes.
  func noteLiteralQuotes(in comparison: ArraySlice<Word>) {
    guard comparison.count == 1, let ambiguityNote = try? TypedComparison(comparison).ambiguityNote else { return }
    let remedy = #"for etcdctl's syntax, put the key in quotes, as in `value("KEY") = "VALUE"`"#
    session.note(Warning(ambiguityNote, remedy: remedy, at: comparison.first, repetition: .once))
  }
}
