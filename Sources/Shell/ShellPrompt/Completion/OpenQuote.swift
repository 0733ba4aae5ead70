import Keyspace
import ShellLanguage

/// A quote that the user has opened in the word at the cursor. Tab keeps it, because the user is going to close it.
struct OpenQuote {
  private let line: TypedLine
  let mark: String
  /// The word's source up to and including the quote, and the bytes that it stands for.
  private var lead: (source: String, bytes: [UInt8]) = ("", [])

  init?(in text: String, _ line: TypedLine, cursor: Int) {
    guard let quote = line.quote else { return nil }
    self.line = line
    mark = String(quote)
    let source = Array(text.utf8)[line.start..<cursor]
    var tokenizer = Tokenizer(rule: .firstWordOnly)
    for index in source.indices {
      let wasQuoted = tokenizer.place == .quoted
      guard tokenizer.accepts(source[index...index]) else { return nil }
      guard !wasQuoted, tokenizer.place == .quoted, let word = tokenizer.unfinished?.typed else { continue }
      lead = (String(decoding: source[...index], as: UTF8.self), word.bytes)
    }
    guard lead.source.hasSuffix(mark) else { return nil }
  }

  /// The source of a word, after which the quote is still open.
  func open(_ word: [UInt8]) -> String {
    let opening = lead.source.hasSuffix("$'") && lead.bytes.last != UInt8(ascii: "$") ? "$'" : mark
    let (source, known) = word.starts(with: lead.bytes) ? lead : (opening, [])
    guard let rest = String(validating: word[known.count...], as: UTF8.self), Quoting.isPrintable(rest) else {
      let quoted = Quoting.quoted(word, always: true)
      return quoted.hasPrefix(opening) ? String(quoted.dropLast()) : quoted + opening
    }
    let escaped = rest.unicodeScalars.map { scalar in
      switch (opening, scalar) {
      case ("'", "'"): #"'\''"#
      case ("$'", "'"), ("$'", "\\"), ("\"", "\""), ("\"", "\\"), ("\"", "$"): "\\\(scalar)"
      default: String(scalar)
      }
    }
    return source + escaped.joined()
  }

  /// The source of a word with its closing quote. The end of `'/app'/` or `mod('/app')` stays outside.
  func closed(_ word: [UInt8]) -> String {
    let isDirectory = line.rest.last == DirectoryPath.separator && word.last == line.rest.last && !line.endsQuoted
    let isComparison = lead.bytes.last == UInt8(ascii: "(") && word.last == UInt8(ascii: ")")
    let outside = word.suffix(isDirectory || isComparison ? 1 : 0)
    return open(word.dropLast(outside.count)) + mark + String(decoding: outside, as: UTF8.self)
  }
}
