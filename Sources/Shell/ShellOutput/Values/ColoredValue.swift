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
    let lines = shown.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map(Substring.init)
    let isBinary = shown.hasPrefix("$'")  // `readable` quotes binary values as $'…'.
    // Recognise JSON without building its document, which would take a quarter of the time of a large `get`.
    if !isBinary, PrettyJSON.isObjectOrArray(value), KubernetesObject(value) == nil {
      self.lines = lines.map(Self.json)
    } else if !isBinary, StructuredValue(value) != nil {
      self.lines = Self.yaml(lines)
    } else {
      self.lines = lines.map { [($0, "")] }
    }
  }

  /// Works on bytes, because splitting into characters would take most of the time of a large `get`.
  private static func json(_ line: Substring) -> Line {
    var pieces = Line()
    var rest = line.utf8
    while let first = rest.first {
      // Take a string, a run of punctuation, or a run of other characters, such as a number.
      let isString = first == UInt8(ascii: "\"")
      let isPunctuation = first.isJSONPunctuation
      let end =
        isString
        ? endOfQuoted(rest)
        : rest.firstIndex { $0.isJSONPunctuation != isPunctuation || $0 == UInt8(ascii: "\"") } ?? rest.endIndex
      let piece = Substring(rest[..<end])
      rest = rest[end...]
      if isString {
        let isName = rest.first { $0 != UInt8(ascii: " ") } == UInt8(ascii: ":")
        pieces.append((piece, isName ? nameColor : textColor))
      } else {
        pieces.append((piece, isPunctuation ? "" : scalarColor))
      }
    }
    return pieces
  }

  /// The end of the string in double quotes that the text begins with.
  private static func endOfQuoted(_ text: Substring.UTF8View) -> Substring.Index {
    var isEscaped = true  // Skips the opening quote.
    let closingQuote = text.firstIndex { byte in
      if byte == UInt8(ascii: "\""), !isEscaped { return true }
      isEscaped = byte == UInt8(ascii: "\\") && !isEscaped
      return false
    }
    return closingQuote.map(text.index(after:)) ?? text.endIndex
  }

  /// The colon in `key: value` or `key:`. Nil if the text begins with a single-quoted string or a flow collection.
  private static func colonAfterKey(in text: Substring) -> Substring.Index? {
    let bytes = text.utf8
    guard let first = bytes.first, !"'{[".utf8.contains(first) else { return nil }
    var rest = first == UInt8(ascii: "\"") ? bytes[endOfQuoted(bytes)...] : bytes
    while let colon = rest.firstIndex(of: UInt8(ascii: ":")) {
      rest = rest[rest.index(after: colon)...]
      if rest.isEmpty || rest.first == UInt8(ascii: " ") { return colon }
    }
    return nil
  }

  private static func yaml(_ lines: [Substring]) -> [Line] {
    // Inside a block scalar (`|` or `>`), the column of its key. Lines that are indented further are plain text.
    var blockColumn: Int?
    return lines.map { line in
      if let column = blockColumn, line.prefix(column + 1).allSatisfy({ $0 == " " }) { return [(line, textColor)] }
      var rest = Substring(line.utf8.drop { $0 == UInt8(ascii: " ") })
      var column = line.utf8.count - rest.utf8.count
      while rest.hasPrefix("- ") { rest = rest.dropFirst(2) }
      var pieces = Line()
      pieces.reserveCapacity(4)
      pieces.append((line[..<rest.startIndex], ""))
      if rest.utf8.first == UInt8(ascii: "#") { return pieces + [(rest, TerminalStyle.dim)] }
      if let colon = colonAfterKey(in: rest) {
        column = line.utf8.count - rest.utf8.count
        let value = Substring(rest.utf8[colon...].dropFirst().drop { $0 == UInt8(ascii: " ") })
        pieces.append((rest[..<colon], nameColor))
        pieces.append((rest[colon..<value.startIndex], ""))
        rest = value
      }
      let first = Unicode.Scalar(rest.utf8.first ?? 0)
      let beginsBlock = first == "|" || first == ">"
      blockColumn = beginsBlock ? column : nil
      if beginsBlock || first == "{" || first == "[" { return pieces + [(rest, "")] }
      let isScalar = Double(rest) != nil || ["true", "false", "null"].contains(rest)
      pieces.append((rest, isScalar ? scalarColor : textColor))
      return pieces
    }
  }
}

extension UInt8 {
  fileprivate var isJSONPunctuation: Bool {
    switch Unicode.Scalar(self) {
    case " ", "\t", "{", "}", "[", "]", ",", ":": true
    default: false
    }
  }
}
