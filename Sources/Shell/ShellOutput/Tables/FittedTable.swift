import ShellLanguage

/// A table for a terminal, with one row for each item.
///
/// If the table is too wide, it first drops its all-false and low-priority columns, then shortens long cells, and then
/// drops more columns in order of priority. A note below the table says what is missing, and how to see it.
package struct FittedTable {
  /// A part of a line.
  package struct Span {
    package var text: String
    /// The parameters of an SGR sequence; empty for the default style.
    package var style = ""
  }

  private struct Column {
    let position: Int  // The index of the column's field in a row.
    let heading: String
    let rule: TableLayout.Column
    var cells: [String] { didSet { width = Self.width(of: cells, under: heading) } }
    private(set) var width: Int

    init(position: Int, heading: String, rule: TableLayout.Column, cells: [String]) {
      self.position = position
      self.heading = heading
      self.rule = rule
      self.cells = cells
      width = Self.width(of: cells, under: heading)
    }

    var minimumWidth: Int { min(width, max(heading.columnCount, rule.abbreviation.minimumWidth)) }

    /// True if every cell is `false`. Important columns are exempt: an all-false "is leader" means there is no leader.
    var isUninformative: Bool { rule.priority < .high && !cells.isEmpty && cells.allSatisfy { $0 == "false" } }

    private static func width(of cells: [String], under heading: String) -> Int {
      cells.reduce(heading.columnCount) { max($0, $1.columnCount) }
    }
  }

  private static let gap = 2

  private let rows: [[Records.Field]]
  private let remedy: String?  // Tells the user how to see what didn't fit.
  private let limit: Int  // The width of the terminal.
  private var columns: [Column] = []
  /// The dropped columns, most important first.
  private var hidden: [Column] = []
  private var isShortened = false

  package init(_ records: Records, style: TerminalStyle) { self.init(records, on: style) }

  /// A table of any width for a program such as `grep`. Keys are not escaped for pasting, since the system shell removes
  /// those escapes from a pasted pattern.
  package init(piping records: Records) { self.init(records, on: nil) }

  private init(_ records: Records, on style: TerminalStyle?) {
    rows = records.sortedRows
    remedy = records.layout.remedy
    limit = style?.width ?? .max
    for (position, name) in records.names.enumerated() {
      // A line break in a cell, as in a member's name, could pass for another row or for a message.
      var cells = rows.map { $0[position].text(on: style).escapingControls.replacing("\n", with: "\\n") }
      let isBlank = !cells.isEmpty && cells.allSatisfy(\.isEmpty)
      if isBlank, !records.layout.keepsEmptyColumns { continue }
      if style == nil { cells = cells.map { $0.isEmpty ? "-" : $0 } }  // Otherwise awk would read the next column.
      columns.append(
        Column(position: position, heading: name.uppercased(), rule: records.rule(at: position), cells: cells))
    }
    if total(\.width) <= limit { return }
    while total(\.width) > limit, columns.count > 1, let index = columns.lastIndex(where: \.isUninformative) {
      hidden.insert(columns.remove(at: index), at: 0)
    }
    dropColumns(upTo: .low, measuring: \.width)
    dropColumns(upTo: .high, measuring: \.minimumWidth)
    shortenCells()
    restoreColumnsThatFit()
    // If the table is still too wide, move a wide column to the end, where wrapping leaves the others aligned.
    if total(\.width) > limit, let wide = columns.lastIndex(where: { $0.width > $0.minimumWidth }) {
      columns.append(columns.remove(at: wide))
    }
  }

  // MARK: Fitting

  private func total(_ width: (Column) -> Int) -> Int { columns.reduce(-Self.gap) { $0 + width($1) + Self.gap } }

  /// Drops columns of at most `priority`, lowest and rightmost first, until the table fits with these column widths.
  private mutating func dropColumns(upTo priority: TableLayout.Priority, measuring width: (Column) -> Int) {
    while total(width) > limit, columns.count > 1, let lowest = columns.map(\.rule.priority).min(), lowest <= priority,
      let index = columns.lastIndex(where: { $0.rule.priority == lowest })
    {
      hidden.insert(columns.remove(at: index), at: 0)
    }
  }

  /// Shortens long cells. Space beyond the minimum widths goes to the most important columns first.
  private mutating func shortenCells() {
    var spare = limit - total(\.minimumWidth)
    for index in columns.indices.sorted(by: { columns[$0].rule.priority > columns[$1].rule.priority }) {
      let column = columns[index]
      let width = column.minimumWidth + max(0, spare)
      if column.width > width, let cells = column.rule.abbreviation.shorten(column.cells, to: width) {
        columns[index].cells = cells
        isShortened = true
      }
      spare -= columns[index].width - column.minimumWidth
    }
  }

  /// Brings back dropped columns that fit now that a wider one has been dropped or shortened.
  private mutating func restoreColumnsThatFit() {
    while let index = hidden.firstIndex(where: { !$0.isUninformative && total(\.width) + Self.gap + $0.width <= limit })
    {
      columns.append(hidden.remove(at: index))
    }
    columns.sort { $0.position < $1.position }
  }

  // MARK: Lines

  /// The headings, the rows, and the note if there is one.
  package var lines: [[Span]] {
    let headings = aligned(columns.map { Span(text: $0.heading) }).map(\.text).joined()
    var lines = [[Span(text: headings, style: TerminalStyle.heading)]]
    for (index, row) in rows.enumerated() {
      lines.append(aligned(columns.map { Span(text: $0.cells[index], style: row[$0.position].style) }))
    }
    if let note { lines.append([Span(text: note, style: TerminalStyle.dim)]) }
    return lines
  }

  /// Puts spaces between the cells, but not after the last one that has text.
  private func aligned(_ cells: [Span]) -> [Span] {
    var spans: [Span] = []
    var padding = 0
    for (cell, column) in zip(cells, columns) {
      let unused = column.width - cell.text.columnCount
      let indent = column.rule.isRightAligned ? unused : 0
      padding += indent
      if !cell.text.isEmpty {
        spans += [Span(text: String(repeating: " ", count: padding)), cell]
        padding = 0
      }
      padding += unused - indent + Self.gap
    }
    return spans
  }

  private var note: String? {
    if rows.isEmpty { return nil }
    let advice = remedy.map { "; \($0) to see everything" } ?? ""
    if hidden.isEmpty { return (isShortened && remedy != nil) ? "shortened to fit\(advice)" : nil }
    let headings = hidden.sorted { $0.position < $1.position }.map(\.heading).joined(separator: ", ")
    let note = "not shown: \(headings)\(advice)"
    if note.columnCount <= limit || hidden.count == 1 { return note }
    return "not shown: \(hidden.count) columns\(advice)"
  }
}

extension Records {
  /// The layout's rule for a column. By default, the first column and columns of keys are never dropped.
  fileprivate func rule(at position: Int) -> TableLayout.Column {
    if let rule = layout.columns[names[position]] { return rule }
    if case .key = rows.first?[position] { return .essential }
    return position == 0 ? .essential : .normal
  }

  fileprivate var sortedRows: [[Field]] {
    guard let position = layout.sortColumn.flatMap(names.firstIndex(of:)) else { return rows }
    return rows.sorted { $0[position].text().sortsNaturally(before: $1[position].text()) }
  }
}
