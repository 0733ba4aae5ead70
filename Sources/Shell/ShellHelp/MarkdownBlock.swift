/// A block of Markdown. Only the syntax that the manual uses is supported.
enum MarkdownBlock: Equatable, Sendable {
  case heading(level: Int, String)
  /// A paragraph or an item of a list, its lines joined. An item has its marker: `-` or `1.`.
  case paragraph(String, marker: String?)
  /// A fenced code block, with the language that its opening fence names.
  case code(language: String, [String])
  /// Rows of cells. The first has the headings, which are empty if the table has none.
  case table([[String]])

  var text: String {
    switch self {
    case .heading(_, let text), .paragraph(let text, _): text
    case .code(_, let lines): lines.joined(separator: "\n")
    case .table(let rows): rows.joined().joined(separator: " ")
    }
  }

  static func blocks(in markdown: String) -> [MarkdownBlock] {
    var blocks: [MarkdownBlock] = []
    var lines = markdown.split(separator: "\n", omittingEmptySubsequences: false)[...]
    while let line = lines.popFirst() {
      if line.hasPrefix("```") {
        let end = lines.firstIndex(of: "```") ?? lines.endIndex
        blocks.append(.code(language: String(line.dropFirst(3)), lines[..<end].map(String.init)))
        lines = lines[end...].dropFirst()
      } else if line.hasPrefix("#") {
        let level = line.prefix { $0 == "#" }.count
        blocks.append(.heading(level: level, String(line.dropFirst(level + 1))))
      } else if line.hasPrefix("|") {
        var rows = [cells(in: line)]
        while let next = lines.first, next.hasPrefix("|") {
          if !next.hasPrefix("|--") { rows.append(cells(in: next)) }
          lines.removeFirst()
        }
        blocks.append(.table(rows))
      } else if !line.isEmpty {
        let marker = marker(of: line)
        var text = String(line.dropFirst(marker.map { $0.count + 1 } ?? 0))
        while let next = lines.first, !next.isEmpty, self.marker(of: next) == nil, !next.hasPrefix("```") {
          text += " " + next.drop { $0 == " " }
          lines.removeFirst()
        }
        blocks.append(.paragraph(text, marker: marker))
      }
    }
    return blocks
  }

  private static func marker(of line: Substring) -> String? {
    if line.hasPrefix("- ") { return "-" }
    let number = line.prefix(while: \.isNumber)
    return !number.isEmpty && line[number.endIndex...].hasPrefix(". ") ? "\(number)." : nil
  }

  /// Splits `| a | b \| c |` into `a` and `b | c`. NUL stands in for the escaped pipes during the split.
  private static func cells(in row: Substring) -> [String] {
    row.replacing("\\|", with: "\u{0}").split(separator: "|", omittingEmptySubsequences: false).dropFirst().dropLast()
      .map { $0.replacing("\u{0}", with: "|").trimmingPrefix(" ") }
      .map { cell in String(cell.reversed().drop { $0 == " " }.reversed()) }  // Trims trailing spaces.
  }
}
