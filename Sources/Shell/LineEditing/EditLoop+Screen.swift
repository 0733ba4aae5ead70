import Platform
import CEditline

extension EditLoop {
  /// Draws libedit's current line.
  func show() {
    let update = painter.paint(layout(), columns: screen.columns, height: screen.rows)
    if !update.isEmpty { SystemCalls.write(update, to: output) }
  }

  /// Prints complete lines above the current one, which moves down.
  func show(above text: String) {
    let update = painter.erase() + text + painter.paint(layout(), columns: screen.columns, height: screen.rows)
    SystemCalls.write(update, to: output)
  }

  private func layout() -> Layout {
    var content = content()
    let isAtEnd = content.cursor == content.line.count
    if let listing, listing.line != content.line || listing.cursor != content.cursor { self.listing = nil }
    suggestion = nil
    if content.line.isEmpty, let nextSuggestion {
      suggestion = ([], nextSuggestion)
      content.hint = Cell.cells(plain: nextSuggestion.unicodeScalars, style: configuration.dim)
    } else if isAtEnd && content.status == nil && !content.line.isEmpty {
      let text = String(String.UnicodeScalarView(content.line))
      if let entry = history.entry(beginningWith: text, where: configuration.isSuggested) {
        let rest = String(decoding: entry.utf8.dropFirst(text.utf8.count), as: UTF8.self)
        suggestion = (content.line, rest)
        let firstLine = rest.unicodeScalars.prefix { $0 != "\n" }
        // Limit it to the screen and one more, because entries can have a megabyte.
        content.hint = Cell.cells(plain: firstLine.prefix(screen.columns + 1), style: configuration.dim)
        if firstLine.endIndex != rest.endIndex { content.hint += Cell.cells(plain: "…".unicodeScalars) }
      } else if let hint = configuration.hinter(text) {
        content.hint = Cell.cells(plain: hint.unicodeScalars, style: configuration.dim)
      }
    }
    guard let listing else { return Layout(content, columns: screen.columns) }
    let rowsOfLine = Layout(content, columns: screen.columns).rows.count
    content.below = listing.rows(
      columns: screen.columns, height: max(screen.rows - rowsOfLine, 2), dim: configuration.dim)
    return Layout(content, columns: screen.columns)
  }

  /// A longer line is a pasted value, and would slow typing.
  private static let highlightedLength = 4096

  /// The prompt and the line, without hints and candidates.
  func content() -> Layout.Content {
    var content = Layout.Content()
    let prompt = prompt()
    content.prompt = Cell.cells(sgr: prompt.text)
    content.continuation = Cell.cells(sgr: prompt.continuation)
    content.right = Cell.cells(sgr: prompt.rightText)
    (content.line, content.cursor) = lineAndCursor()
    if Self.isQuestion(content.line) {
      content.status = 0
    } else if prompt.isForCommand, content.line.count <= Self.highlightedLength {
      let highlights = configuration.highlighter(String(String.UnicodeScalarView(content.line)))
      if !highlights.isEmpty { content.styles = Highlight.styles(of: content.line, highlights) }
    }
    if let historySearch {
      content.status = content.line.count
      content.line += "\n\(historySearch.status)".unicodeScalars
    }
    return content
  }

  func lineAndCursor() -> (line: [Unicode.Scalar], cursor: Int) {
    let info = el_wline(line)!.pointee
    let count = max(info.lastchar - info.buffer, 0)
    // While vi asks for input in place of the line, the cursor may be beyond its end.
    return (scalars(info.buffer, count: count), max(min(info.cursor - info.buffer, count), 0))
  }

  func scalars(_ text: UnsafePointer<wchar_t>, count: Int) -> [Unicode.Scalar] {
    UnsafeBufferPointer(start: text, count: count)
      .map { Unicode.Scalar(UInt32(bitPattern: $0)) ?? "\u{fffd}" }
  }

  /// True if libedit asks for input in place of the line: `\n/word` and `\n?word` in vi, and `\n: word` for a command.
  static func isQuestion(_ line: [Unicode.Scalar]) -> Bool {
    line.count > 1 && line.lastIndex(of: "\n") == 0 && "/?:".unicodeScalars.contains(line[1])
  }

  func measure() {
    var size = winsize()
    guard ioctl(output, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return }
    screen = (Int(size.ws_col), Int(size.ws_row))
  }

  func resize() {
    measure()
    SystemCalls.write(painter.eraseAfterResize(columns: screen.columns), to: output)
    el_resize(line)
    editline_refresh(line)
  }
}
