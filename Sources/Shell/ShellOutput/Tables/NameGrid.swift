import ShellLanguage

/// Arranges names in columns while they arrive. They run from left to right, as in `ls -x`, because the length of a
/// column isn't known before the last name.
///
/// The first names decide the width of the columns. A longer name takes several columns, so all rows stay aligned:
///
///     /app/a    /app/db/  /app/port
///     /app/replicas       /app/web/
package struct NameGrid {
  private static let gap = 2

  private let width: Int
  /// The distance between the starts of two columns; nil until the first names are arranged.
  private var columnWidth: Int?
  /// The names that are in no row yet.
  private var names: [(text: String, width: Int)] = []

  package init(width: Int) { self.width = width }

  package mutating func add(_ name: String) { names.append((name, name.columnCount)) }

  /// Removes and returns the rows that are ready. The last row waits for more names, unless it is the only one so far.
  ///
  /// - Parameter isFinal: true if no more names follow.
  package mutating func takeRows(isFinal: Bool) -> [String] {
    if names.isEmpty { return [] }
    let isFirst = columnWidth == nil
    let step = columnWidth ?? usualNameWidth + Self.gap
    columnWidth = step
    let lastStart = (max(1, (width + Self.gap) / step) - 1) * step
    var rows = [""]
    var rowWidth = 0
    var lastRowIndex = 0  // The index of the first name in the last row.
    for (index, name) in names.enumerated() {
      var start = index == 0 ? 0 : (rowWidth + Self.gap + step - 1) / step * step
      if start > 0, start > lastStart || start + name.width > width {
        rows.append("")
        start = 0
        rowWidth = 0
        lastRowIndex = index
      }
      rows[rows.count - 1] += String(repeating: " ", count: start - rowWidth) + name.text
      rowWidth = start + name.width
    }
    let keepsLastRow = !isFinal && !(isFirst && rows.count == 1)
    names = keepsLastRow ? Array(names[lastRowIndex...]) : []
    return keepsLastRow ? rows.dropLast() : rows
  }

  /// The width of the longest name, not counting a few that are twice as long, or would leave room for only one column.
  private var usualNameWidth: Int {
    let widths = names.map(\.width).sorted()
    let usual = widths[widths.count * 9 / 10]
    let limit = min(2 * usual, (width - Self.gap) / 2)
    return max(usual, widths.last { $0 <= limit } ?? 0)
  }
}
