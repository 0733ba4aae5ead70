import ShellLanguage
import ShellOutput

extension ManualPage {
  /// The page for a terminal: headings at the margin, text indented and filled, transcripts and tables as they stand.
  package func text(width: Int, style: TerminalStyle) -> String {
    var parts: [String] = []
    var isInList = false
    for block in MarkdownBlock.blocks(in: markdown) {
      let lines: [String]
      let wasInList = isInList
      isInList = false
      switch block {
      case .heading(_, let text): lines = [style.paint(plain(text), TerminalStyle.heading)]
      case .paragraph(let text, let marker):
        let label = marker.map { "  \($0) " } ?? "  "
        lines = HelpLayout(width: width).paragraph(plain(text), after: label).split(separator: "\n").map(
          String.init)
        isInList = marker != nil
      case .code(_, let code): lines = code.map { $0.isEmpty ? "" : "    " + $0 }
      case .table(let rows): lines = self.lines(of: rows, width: width - 2).map { "  " + $0 }
      }
      let isNextListItem = wasInList && isInList
      let blankLine = (parts.isEmpty || isNextListItem) ? "" : "\n"
      parts.append(blankLine + lines.joined(separator: "\n") + "\n")
    }
    return parts.joined()
  }

  /// The text without its bold markers and links: `[Scripts](scripts.md)` -> `Scripts (help scripts)`.
  func plain(_ text: String) -> String {
    Self.withoutBoldMarkers(text).replacing(/\[([^\]]+)\]\(([^)]+)\)/) { link in
      let (_, title, target) = link.output
      let file = target.hasPrefix("#") ? name : String(target.prefix { $0 != "." })
      guard let page = Self.named(file) else { return "\(title) (\(target))" }
      let heading = target.drop { $0 != "#" }.dropFirst().replacing("-", with: " ")
      if heading.isEmpty || page.section(matching: SearchText(heading)) == nil { return "\(title) (help \(page.name))" }
      return "\(title) (help \(page.name) \(heading))"
    }
  }

  /// Removes `**`, except between backticks, where asterisks are literal.
  private static func withoutBoldMarkers(_ text: String) -> String {
    let parts = text.split(separator: "`", omittingEmptySubsequences: false).map { String($0) }
    let unmarked: [String] = parts.enumerated().map { index, part in
      let isCode = !index.isMultiple(of: 2)
      return isCode ? part : part.replacing("**", with: "")
    }
    return unmarked.joined(separator: "`")
  }

  /// Lays out a table in columns as wide as their widest cell. The last one is wrapped to fit the line. Backticks are
  /// removed, because the columns already set commands apart.
  private func lines(of table: [[String]], width: Int) -> [String] {
    let allRows = table.map { row in row.map { plain($0).replacing("`", with: "") } }
    let rows = allRows.filter { !$0.allSatisfy(\.isEmpty) }  // Drops a blank header row.
    func widestCell(in column: Int) -> Int { rows.map { $0[column].columnCount }.max() ?? 0 }
    let widths = rows[0].indices.dropLast().map { widestCell(in: $0) + 2 }
    let indent = widths.reduce(0, +)
    guard width - indent >= Self.minimumLastColumnWidth else { return Self.stacked(allRows, width: width) }
    return rows.flatMap { row in
      let left = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.columnCount) }.joined()
      return wrapped(row[row.count - 1], at: width - indent).enumerated().map { index, line in
        (index == 0 ? left : String(repeating: " ", count: indent)) + line
      }
    }
  }

  private static let minimumLastColumnWidth = 24

  /// Lays out a table that is too wide for columns: each row's first cell, followed by `heading: cell` lines.
  private static func stacked(_ rows: [[String]], width: Int) -> [String] {
    rows.dropFirst().flatMap { row in
      let others = zip(rows[0], row).dropFirst().filter { _, cell in !cell.isEmpty }
        .map { heading, cell in heading.isEmpty ? cell : "\(heading): \(cell)" }
      return wrapped(row[0], at: width) + others.flatMap { wrapped($0, at: width - 4) }.map { "    " + $0 }
    }
  }
}
