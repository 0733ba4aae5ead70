import ShellLanguage
import ShellOutput

/// A line of a view that fills the screen: pieces of text, each with its style.
package struct ScreenLine: Sendable, Equatable, ExpressibleByStringInterpolation {
  package struct Piece: Sendable, Equatable {
    package var text: String
    /// The parameters of an SGR sequence, such as `1;32`; empty for the default.
    package var style = ""
  }

  package private(set) var pieces: [Piece] = []

  package init() {}

  package init(_ text: String, _ style: String = "") { add(text, style) }

  package init(stringLiteral text: String) { add(text) }

  package mutating func add(_ text: String, _ style: String = "") {
    if !text.isEmpty { pieces.append(Piece(text: text.escapingControls, style: style)) }
  }

  package static func + (line: ScreenLine, other: ScreenLine) -> ScreenLine {
    var line = line
    line.pieces += other.pieces
    return line
  }

  /// The text without styles.
  package var text: String { pieces.map(\.text).joined() }

  package var columnCount: Int { pieces.reduce(0) { $0 + $1.text.columnCount } }

  /// The line with exactly this width: cut with an ellipsis, or filled with blanks.
  package func fitted(to columns: Int) -> ScreenLine {
    let width = columnCount
    if width <= columns {
      var line = self
      line.add(String(repeating: " ", count: columns - width), pieces.last?.style ?? "")
      return line
    }
    var line = ScreenLine()
    var rest = columns - 1
    for piece in pieces {
      let text = piece.text.prefix(columns: rest)
      line.add(text, piece.style)
      rest -= text.columnCount
      if text.utf8.count < piece.text.utf8.count {
        line.add("…", piece.style)
        break
      }
    }
    return line.fitted(to: columns)
  }

  /// The same text in one style.
  package func painted(_ style: String) -> ScreenLine { ScreenLine(text, style) }

  /// The line for a terminal.
  package func written(isColored: Bool) -> String {
    guard isColored else { return text }
    return pieces.map { $0.style.isEmpty ? $0.text : "\u{1b}[\($0.style)m\($0.text)\u{1b}[m" }.joined()
  }
}

extension String {
  /// The beginning of the text that fits into this many columns.
  package func prefix(columns: Int) -> String {
    if utf8.count <= columns { return self }
    var rest = columns
    return String(
      prefix { character in
        rest -= String(character).columnCount
        return rest >= 0
      })
  }

  /// The text in lines of at most this width, cut where they are full.
  package func cut(to columns: Int) -> [String] {
    var lines: [String] = []
    var rest = self[...]
    repeat {
      let line = String(rest).prefix(columns: max(columns, 2))
      lines.append(line)
      rest = rest.dropFirst(max(line.count, 1))
    } while !rest.isEmpty
    return lines
  }
}
