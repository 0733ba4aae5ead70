/// Keeps track of the edited rows on the screen, and updates them with as few bytes as possible. It only moves the
/// cursor relatively, because the rows' position on the screen is unknown.
///
/// The methods return terminal output. Write each result with a single call, so that no intermediate state is visible.
struct Painter {
  /// The rows on the screen. If empty, nothing is shown, and the cursor is at the start of an empty line.
  private var shown: [[Cell]] = []
  private var row = 0  // With `column`, the cursor's position in `shown`.
  private var column = 0
  private var columns = 80
  private(set) var windowStart = 0  // The first visible row of the layout.

  var isShowing: Bool { !shown.isEmpty }

  /// Updates the screen to show `layout`, which was made for `columns`. If it has more than `height` rows, only those
  /// around the cursor are shown.
  mutating func paint(_ layout: Layout, columns: Int, height: Int) -> String {
    let (window, start) = layout.window(height: max(height, 1), from: windowStart)
    windowStart = start
    self.columns = columns
    var output = ""
    for (index, new) in window.rows.enumerated() {
      let old = index < shown.count ? shown[index] : nil
      guard old != new else { continue }
      let unchangedCount = zip(old ?? [], new).prefix { $0 == $1 }.count
      let firstChangedColumn = new[..<unchangedCount].reduce(0) { $0 + $1.width }
      move(toRow: index, column: firstChangedColumn, output: &output)
      write(new[unchangedCount...], output: &output)
      if let old, old.width > new.width { output += "\u{1b}[K" }
      if index < shown.count { shown[index] = new } else { shown.append(new) }
    }
    if shown.count > window.rows.count {
      move(toRow: window.rows.count, column: 0, output: &output)
      output += "\u{1b}[J"
      shown.removeSubrange(window.rows.count...)
    }
    move(toRow: window.cursorRow, column: window.cursorColumn, output: &output)
    return output
  }

  /// Removes the rows from the screen. The cursor moves to their start.
  mutating func erase() -> String {
    guard isShowing else { return "" }
    var output = ""
    move(toRow: 0, column: 0, output: &output)
    output += "\r\u{1b}[J"
    forget()
    return output
  }

  /// Leaves the rows on the screen permanently. The cursor moves to the start of the line below.
  mutating func leave() -> String {
    guard isShowing else { return "" }
    var output = ""
    move(toRow: shown.count - 1, column: column, output: &output)
    forget()
    return output + "\r\n"
  }

  /// Call this after the screen was cleared or written to. The next rows start at the cursor.
  mutating func forget() {
    shown = []
    row = 0
    column = 0
    windowStart = 0
  }

  /// Removes the rows after a resize. It assumes that the terminal has rewrapped them, as almost all terminals do.
  mutating func eraseAfterResize(columns newColumns: Int) -> String {
    guard isShowing else { return "" }
    let rowsAbove = shown[..<row].reduce(0) { $0 + max(1, ($1.width + newColumns - 1) / newColumns) }
    let wrapsBeforeCursor = max(0, min(column, columns - 1)) / newColumns
    let up = rowsAbove + wrapsBeforeCursor
    forget()
    return (up > 0 ? "\u{1b}[\(up)A" : "") + "\r\u{1b}[J"
  }

  private mutating func move(toRow newRow: Int, column newColumn: Int, output: inout String) {
    // After a full row, the cursor is beyond the last column, where terminals handle movements differently.
    if column >= columns {
      output += "\r"
      column = 0
    }
    if newRow < row {
      output += "\u{1b}[\(row - newRow)A"
    } else if newRow > row {
      // Moving the cursor down doesn't scroll, so rows that don't exist yet are created with newlines.
      let lastExistingRow = min(newRow, max(shown.count - 1, row))
      if lastExistingRow > row { output += "\u{1b}[\(lastExistingRow - row)B" }
      if newRow > lastExistingRow {
        output += String(repeating: "\r\n", count: newRow - lastExistingRow)
        column = 0
      }
    }
    row = newRow
    if newColumn == column { return }
    if newColumn == 0 {
      output += "\r"
    } else if newColumn < column {
      let back = column - newColumn
      // Up to three backspaces are shorter than the escape sequence.
      output += back < 4 ? String(repeating: "\u{8}", count: back) : "\u{1b}[\(back)D"
    } else {
      output += "\u{1b}[\(newColumn - column)C"
    }
    column = newColumn
  }

  private mutating func write(_ cells: ArraySlice<Cell>, output: inout String) {
    var style = Cell.Style.plain
    for cell in cells {
      if cell.style != style {
        output += cell.style == .plain ? "\u{1b}[0m" : "\u{1b}[0;\(cell.style.parameters)m"
        style = cell.style
      }
      output += cell.text
      column += cell.width
    }
    if style != .plain { output += "\u{1b}[0m" }
  }
}
