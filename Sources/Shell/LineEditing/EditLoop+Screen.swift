import Platform
import CEditline

extension EditLoop {
  /// Draws libedit's current line.
  func show() {
    let update = painter.paint(layout(), columns: screen.columns, height: screen.rows)
    if !update.isEmpty { SystemCalls.write(update, to: output) }
  }

  /// Prints complete lines above the line being edited, which moves down.
  func show(above text: String) {
    let update = painter.erase() + text + painter.paint(layout(), columns: screen.columns, height: screen.rows)
    SystemCalls.write(update, to: output)
  }

  /// Lays out the line with its hint and menu, and sets `suggestion` to the text that the user can now accept.
  private func layout() -> Layout {
    var content = content()
    let isAtEnd = content.cursor == content.line.count
    suggestion = nil
    if content.line.isEmpty, let emptyLineSuggestion {
      suggestion = ([], emptyLineSuggestion)
      content.hint = Cell.cells(plain: emptyLineSuggestion.unicodeScalars, style: configuration.dim)
    } else if isAtEnd && content.statusStart == nil && !content.line.isEmpty && menu?.selection == nil {
      let text = String(String.UnicodeScalarView(content.line))
      if content.line.count == typedLength,  // Suggest only after typing, and not after a deletion.
        let entry = history.entry(
          beginningWith: text, where: { configuration.isSuggested($0) && !configuration.isSecret($0) })
      {
        let rest = String(decoding: entry.utf8.dropFirst(text.utf8.count), as: UTF8.self)
        suggestion = (content.line, rest)
        let firstLine = rest.unicodeScalars.prefix { $0 != "\n" }
        // An entry can be very long, so convert only one row, plus one character so that the layout adds an ellipsis.
        content.hint = Cell.cells(plain: firstLine.prefix(screen.columns + 1), style: configuration.dim)
        if firstLine.endIndex != rest.endIndex { content.hint += Cell.cells(plain: "…".unicodeScalars) }
      } else if let hint = configuration.hinter(text) {
        content.hint = Cell.cells(plain: hint.unicodeScalars, style: configuration.dim)
      }
    }
    if var menu {
      content.below = menu.rows(in: menuSize(below: content), dim: configuration.dim)
      self.menu = menu
    }
    return Layout(content, columns: screen.columns)
  }

  /// The maximum length of a line that is highlighted. Highlighting a long pasted value would slow down typing.
  private static let maxHighlightedLength = 4096

  /// The prompt and the line, without hints and candidates.
  func content() -> Layout.Content {
    var content = Layout.Content()
    let prompt = prompt()
    content.prompt = Cell.cells(sgr: prompt.text)
    content.continuation = Cell.cells(sgr: prompt.continuation)
    content.right = Cell.cells(sgr: prompt.rightText)
    (content.line, content.cursor) = lineAndCursor()
    if prompt.isForCommand, content.line.count <= Self.maxHighlightedLength {
      let highlights = configuration.highlighter(String(String.UnicodeScalarView(content.line)))
      if !highlights.isEmpty { content.styles = Highlight.styles(of: content.line, highlights) }
    }
    if let historySearch {
      content.statusStart = content.line.count
      content.line += "\n\(historySearch.status)".unicodeScalars  // A search shows its status below the line.
    } else if let pendingViSearch {
      content.statusStart = content.line.count
      content.line += "\n\(pendingViSearch.status)".unicodeScalars
      content.cursor = content.line.count
    }
    return content
  }

  var lineLength: Int {
    let info = el_wline(line)!.pointee
    return max(info.lastchar - info.buffer, 0)
  }

  func lineAndCursor() -> (line: [Unicode.Scalar], cursor: Int) {
    let info = el_wline(line)!.pointee
    let count = lineLength
    // Clamp the position, because some of libedit's commands leave the cursor outside the line.
    return (scalars(info.buffer, count: count), max(min(info.cursor - info.buffer, count), 0))
  }

  func scalars(_ text: UnsafePointer<wchar_t>, count: Int) -> [Unicode.Scalar] {
    UnsafeBufferPointer(start: text, count: count).map { Unicode.Scalar(wide: $0) ?? "\u{fffd}" }
  }

  func updateScreenSize() {
    var size = winsize()
    guard ioctl(output, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else { return }
    screen = (Int(size.ws_col), Int(size.ws_row))
  }

  func resize() {
    updateScreenSize()
    SystemCalls.write(painter.eraseAfterResize(columns: screen.columns), to: output)
  }
}
