import ShellLanguage

/// `-w table`: a table with borders, as etcdctl draws it.
///
///     +----------+----------+------------+------------+
///     |   HASH   | REVISION | TOTAL KEYS | TOTAL SIZE |     headings centred, in capitals
///     +----------+----------+------------+------------+
///     | fe01cf57 |       10 |          7 | 2.1 MB     |     cells to the right
///     +----------+----------+------------+------------+
///
/// A cell with several words is wrapped at 30 columns into lines of similar length.
struct TableForm {
  /// Set if the output is for a person. A table that is too wide for the terminal is then drawn as a ``FittedTable``.
  var terminal: TerminalStyle?

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    guard let table = OutputTable(output) else { preconditionFailure("refused by OutputFormat.check") }

    let headings = table.headings.map { $0.uppercased().replacing("_", with: " ") }
    let rows = table.rows.map { row in row.map { wrapped($0, at: 30) } }
    let widths = headings.indices.map { column in
      rows.flatMap { $0[column] }.reduce(headings[column].columnCount) { max($0, $1.columnCount) }
    }

    let rule = "+" + widths.map { String(repeating: "-", count: $0 + 2) }.joined(separator: "+") + "+"
    if var terminal, let width = terminal.width, rule.count > width {
      // Turn colours off, because the caller escapes all control characters in this format.
      terminal.color = false
      if case .records = output { return TerminalForm(style: terminal).write(output, to: &out) }
      return TerminalForm(style: terminal).write(.records(table.forTerminal), to: &out)
    }
    out.line(rule)
    out.line("|" + zip(headings, widths).map { " " + centred($0, in: $1) + " " }.joined(separator: "|") + "|")
    out.line(rule)
    for row in rows {
      for line in 0..<(row.map(\.count).max() ?? 0) {
        let cells = zip(row, widths).map { cell, width in
          let text = line < cell.count ? cell[line] : ""
          return " " + String(repeating: " ", count: width - text.columnCount) + text + " "
        }
        out.line("|" + cells.joined(separator: "|") + "|")
      }
    }
    if !rows.isEmpty { out.line(rule) }
  }

  private func centred(_ text: String, in width: Int) -> String {
    let gap = width - text.columnCount
    return String(repeating: " ", count: gap / 2) + text + String(repeating: " ", count: gap - gap / 2)
  }
}

/// Breaks a text at its spaces into lines of at most `limit` columns, or as wide as its longest word. Minimizes the sum
/// of the squares of the free columns in all lines but the last.
package func wrapped(_ text: String, at limit: Int) -> [String] {
  if text.utf8.count <= limit || !text.utf8.contains(UInt8(ascii: " ")) { return [text] }
  let words = text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
  let limit = words.reduce(limit) { max($0, $1.columnCount) }
  // best[i]: the lowest cost of the words from i on, and the end of the line that starts with word i.
  var best = Array(repeating: (cost: 0, end: words.count), count: words.count + 1)
  for start in stride(from: words.count - 1, through: 0, by: -1) {
    var width = -1  // The first word has no space before it.
    best[start].cost = .max
    for end in (start + 1)...words.count {
      width += 1 + words[end - 1].columnCount
      if width > limit { break }
      let free = limit - width
      let cost = end == words.count ? 0 : best[end].cost + free * free
      if cost < best[start].cost { best[start] = (cost, end) }
    }
  }
  var lines: [String] = []
  var start = 0
  while start < words.count {
    lines.append(words[start..<best[start].end].joined(separator: " "))
    start = best[start].end
  }
  return lines
}
