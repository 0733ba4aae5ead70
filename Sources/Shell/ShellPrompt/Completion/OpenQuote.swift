import Keyspace
import ShellLanguage
import ShellSyntax

/// A quote that the user has opened in the word at the cursor. Tab keeps it, because the user is going to close it.
struct OpenQuote {
  private let line: TypedLine
  let mark: String  // The quote character.
  /// The start of the word up to and including the opening quote: as typed (`source`), and unquoted (`bytes`).
  private let head: (source: String, bytes: [UInt8])

  init?(in text: String, _ line: TypedLine, cursor: Int) {
    guard let quote = line.quote, let head = line.openingQuote(in: text, cursor: cursor),
      head.source.hasSuffix(String(quote))
    else { return nil }
    self.line = line
    self.head = head
    mark = String(quote)
  }

  /// Quotes `word` in the style that the user began, without the closing quote.
  func open(_ word: [UInt8]) -> String {
    let isDollarQuote = head.source.hasSuffix("$'") && head.bytes.last != UInt8(ascii: "$")  // Not a literal `$`.
    let opening = isDollarQuote ? "$'" : mark
    let (source, typedBytes) = word.starts(with: head.bytes) ? head : (opening, [])  // Keep the typed start if it fits.
    guard let rest = String(validating: word[typedBytes.count...], as: UTF8.self), Quoting.isPrintable(rest) else {
      // Unprintable bytes need `$'…'`, whichever quote the user opened.
      let quoted = Quoting.quoted(word, always: true)
      if quoted.hasPrefix(opening) { return String(quoted.dropLast()) }  // Same style: drop the closing quote.
      return quoted + opening  // Another style: reopen the user's quote after it, as in `$'a\x00'"`.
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

  /// Quotes `word` and closes the quote. The last character of `'/app'/` or `mod('/app')` stays outside the quotes.
  func closed(_ word: [UInt8]) -> String {
    let isDirectory = line.rest.last == DirectoryPath.separator && word.last == line.rest.last && !line.endsQuoted
    let isComparison = head.bytes.last == UInt8(ascii: "(") && word.last == UInt8(ascii: ")")
    let outside = word.suffix(isDirectory || isComparison ? 1 : 0)
    return open(word.dropLast(outside.count)) + mark + String(decoding: outside, as: UTF8.self)
  }
}
