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
    var remainingColumns = columns - 1  // The ellipsis takes one column.
    for piece in pieces {
      let text = piece.text.prefix(columns: remainingColumns)
      line.add(text, piece.style)
      remainingColumns -= text.columnCount
      if text.utf8.count < piece.text.utf8.count {
        line.add("…", piece.style)
        break
      }
    }
    return line.fitted(to: columns)  // Pads the gap left by a double-width character that did not fit.
  }

  /// Wraps the line into rows of at most this width, breaking at any character.
  package func hardWrapped(to columns: Int) -> [ScreenLine] {
    var rows = [ScreenLine()]
    var usedColumns = 0
    for piece in pieces {
      var text = ""
      for character in piece.text {
        let width = character.isASCII ? 1 : String(character).columnCount
        if usedColumns + width > max(columns, 2) {  // A row must have room for a double-width character.
          rows[rows.count - 1].add(exchange(&text, with: ""), piece.style)
          rows.append(ScreenLine())
          usedColumns = 0
        }
        text.append(character)
        usedColumns += width
      }
      rows[rows.count - 1].add(text, piece.style)
    }
    return rows
  }

  /// The same text in one style.
  package func painted(_ style: String) -> ScreenLine { ScreenLine(text, style) }

  /// The text to write to a terminal, with ANSI escape sequences for the styles if `isColored`.
  package func written(isColored: Bool) -> String {
    guard isColored else { return text }
    return pieces.map { $0.style.isEmpty ? $0.text : "\u{1b}[\($0.style)m\($0.text)\u{1b}[m" }.joined()
  }
}
