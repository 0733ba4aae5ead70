import Essentials
import StoredValues

/// A value as ``readable(_:)`` lays it out, with colours for the names, texts and other scalars of JSON and YAML.
package struct ColoredValue {
  package typealias Line = [(text: Substring, style: String)]

  // SGR codes for blue, green and yellow.
  private static let nameColor = "34"
  private static let textColor = "32"
  private static let scalarColor = "33"

  /// The lines of the value, with control characters escaped.
  package let lines: [Line]

  package init(_ value: Data) {
    let shown = readable(value).escapingControls
    let lines = shown.split(separator: "\n", omittingEmptySubsequences: false)
    let isBinary = shown.hasPrefix("$'")  // `readable` quotes binary values as $'…'.
    switch isBinary ? nil : StructuredValue(value) {
    case .json: self.lines = lines.map(Self.json)
    case .yaml, .kubernetes: self.lines = Self.yaml(lines)
    case nil: self.lines = lines.map { [($0, "")] }
    }
  }

  private static func json(_ line: Substring) -> Line {
    var pieces = Line()
    var rest = line
    while let first = rest.first {
      // Take a string, a run of punctuation, or a run of other characters, such as a number.
      let isPunctuation = " \t{}[],:".contains(first)
      let piece = first == "\"" ? quoted(rest) : rest.prefix { " \t{}[],:".contains($0) == isPunctuation && $0 != "\"" }
      rest = rest[piece.endIndex...]
      let isName = rest.first { $0 != " " } == ":"
      if first == "\"" {
        pieces.append((piece, isName ? nameColor : textColor))
      } else {
        pieces.append((piece, isPunctuation ? "" : scalarColor))
      }
    }
    return pieces
  }

  /// The string in double quotes that the text begins with.
  private static func quoted(_ text: Substring) -> Substring {
    var isEscaped = true  // Skips the opening quote.
    for index in text.indices {
      if text[index] == "\"", !isEscaped { return text[...index] }
      isEscaped = text[index] == "\\" && !isEscaped
    }
    return text
  }

  /// The colon in `key: value` or `key:`. Nil if the text begins with a single-quoted string or a flow collection.
  private static func colonAfterKey(in text: Substring) -> Substring.Index? {
    guard let first = text.first, !"'{[".contains(first) else { return nil }
    let afterQuotes = first == "\"" ? text[quoted(text).endIndex...] : text
    if let separator = afterQuotes.firstRange(of: ": ") { return separator.lowerBound }
    return afterQuotes.last == ":" ? text.index(before: text.endIndex) : nil
  }

  private static func yaml(_ lines: [Substring]) -> [Line] {
    // Inside a block scalar (`|` or `>`), the column of its key. Lines that are indented further are plain text.
    var blockColumn: Int?
    return lines.map { line in
      if let column = blockColumn, line.prefix(column + 1).allSatisfy({ $0 == " " }) { return [(line, textColor)] }
      var rest = line.drop { $0 == " " }
      var column = line.prefix { $0 == " " }.count
      while rest.hasPrefix("- ") { rest = rest.dropFirst(2) }
      var pieces: Line = [(line[..<rest.startIndex], "")]
      if rest.first == "#" { return pieces + [(rest, TerminalStyle.dim)] }
      if let colon = colonAfterKey(in: rest) {
        column = line.distance(from: line.startIndex, to: rest.startIndex)
        let value = rest[colon...].dropFirst().drop { $0 == " " }
        pieces += [(rest[..<colon], nameColor), (rest[colon..<value.startIndex], "")]
        rest = value
      }
      let beginsBlock = rest.first == "|" || rest.first == ">"
      blockColumn = beginsBlock ? column : nil
      if beginsBlock || rest.first == "{" || rest.first == "[" { return pieces + [(rest, "")] }
      let isScalar = Double(rest) != nil || ["true", "false", "null"].contains(rest)
      return pieces + [(rest, isScalar ? scalarColor : textColor)]
    }
  }
}
