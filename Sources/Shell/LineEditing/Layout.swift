import Platform

/// Arranges the prompt, the line being edited, hints and candidates in the rows of the screen.
///
///     etch> put /a 1█--lease ID          node 1
///     name  description                            below: completion candidates
///
/// The line can contain newlines if it was pasted, recalled or is incomplete. Each line after the first begins with the
/// continuation prompt. Rows wrap at the edge of the screen; a wide character that doesn't fit moves to the next row.
struct Layout: Equatable {
  private(set) var rows: [[Cell]]
  private(set) var cursorRow = 0
  private(set) var cursorColumn = 0

  struct Content {
    var prompt: [Cell] = []
    var continuation: [Cell] = []
    var line: [Unicode.Scalar] = []
    /// The style of each character of the line. Characters beyond the end of this array are plain.
    var styles: [Cell.Style] = []
    /// The cursor's position in `line`.
    var cursor = 0
    /// Shown after the line if the cursor is at its end. Cut at the end of the row.
    var hint: [Cell] = []
    /// Shown at the right end of the first row if there is room.
    var right: [Cell] = []
    /// Shown below the line. Cut to the width of the screen.
    var below: [[Cell]] = []
    /// The position in `line` of the status text during a search. It is shown without the continuation prompt.
    var statusStart: Int?
  }

  init(_ content: Content, columns: Int) {
    let columns = max(columns, 2)
    rows = [[]]
    var column = 0

    func newRow() {
      rows.append([])
      column = 0
    }
    func add(_ cell: Cell) {
      if column + cell.width > columns { newRow() }
      if cell.width == 0, let last = rows[rows.count - 1].indices.last {  // A combining mark joins the previous cell.
        rows[rows.count - 1][last].text += cell.text
      } else {
        rows[rows.count - 1].append(cell)
      }
      column += cell.width
    }
    func placeCursor(before width: Int) {
      if column + width > columns { newRow() }
      cursorRow = rows.count - 1
      cursorColumn = min(column, columns - 1)
    }

    func style(_ index: Int) -> Cell.Style {
      let faint: Cell.Style = "2"
      if let status = content.statusStart, index > status { return faint }
      return index < content.styles.count ? content.styles[index] : .plain
    }

    content.prompt.forEach(add)
    for (index, scalar) in content.line.enumerated() {
      if scalar == "\n" {
        if index == content.cursor { placeCursor(before: 1) }
        newRow()
        if content.statusStart != index { content.continuation.forEach(add) }
      } else if scalar == "\t" {
        if index == content.cursor { placeCursor(before: 1) }
        if column == columns { newRow() }
        let nextTabStop = (column / 8 + 1) * 8
        for _ in column..<min(nextTabStop, columns) { add(Cell(text: " ", width: 1, style: .plain)) }
      } else if let width = scalar.columnCount {
        if index == content.cursor { placeCursor(before: width) }
        add(Cell(text: String(scalar), width: width, style: style(index)))
      } else {
        if index == content.cursor { placeCursor(before: 1) }
        Cell.cells(plain: CollectionOfOne(scalar), style: style(index)).forEach(add)
      }
    }
    if content.cursor >= content.line.count {
      placeCursor(before: 1)
      content.hint.truncated(to: columns - column).forEach(add)
    }

    let gap = columns - 1 - content.right.width - rows[0].width  // The last column stays empty.
    if rows.count == 1 && !content.right.isEmpty && gap >= 2 {
      rows[0] += Array(repeating: Cell(text: " ", width: 1, style: .plain), count: gap) + content.right
    }
    for row in content.below { rows.append(row.truncated(to: columns - 1)) }
  }

  /// Selects `height` rows that include the cursor, scrolling as little as possible from the previous first row,
  /// `start`. Returns those rows, with the cursor relative to them, and the index of the new first row.
  func window(height: Int, from start: Int) -> (layout: Layout, start: Int) {
    guard rows.count > height else { return (self, 0) }
    let startShowingCursor = max(min(start, cursorRow), cursorRow - height + 1)
    let first = min(startShowingCursor, rows.count - height)
    var window = self
    window.rows = Array(rows[first..<(first + height)])
    window.cursorRow -= first
    return (window, first)
  }
}
