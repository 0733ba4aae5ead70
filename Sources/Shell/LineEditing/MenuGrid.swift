/// Arranges the completion menu's candidates in columns, which are filled from top to bottom.
///
///     get     read keys              alarm  defrag  lease
///     grep    search values          auth   del     lock
struct MenuGrid {
  /// The widths of the widest label and description. They are cached, because every watch event redraws the menu.
  struct Widths {
    let label: Int
    let description: Int

    init(of candidates: [Completion.Candidate]) {
      func widest(_ texts: [String]) -> Int { texts.map { Cell.cells(plain: $0.unicodeScalars).width }.max() ?? 0 }
      label = widest(candidates.map(\.display))
      description = widest(candidates.compactMap(\.description))
    }
  }

  let rowCount: Int
  private let candidates: [Completion.Candidate]
  private let labelWidth: Int
  private let columnWidth: Int

  private static let gap = 2
  /// Reverse video, which is also visible without colours.
  private static let selected: Cell.Style = "7"
  private static let matched: Cell.Style = "1"  // Bold.

  /// - Parameter height: the number of rows that can be shown without scrolling.
  init(_ candidates: [Completion.Candidate], widths: Widths, columns: Int, height: Int) {
    self.candidates = candidates
    let available = max(columns - 1, 1)
    let descriptionWidth = widths.description > 0 ? Self.gap + widths.description : 0
    let reservedForLabel = max(columns / 2, 8)  // Long descriptions must not crowd out the labels.
    labelWidth = min(widths.label, max(available - descriptionWidth, reservedForLabel))
    columnWidth = min(labelWidth + descriptionWidth, available)
    // Descriptions are easiest to read in a single column.
    let isList = descriptionWidth > 0 && candidates.count <= height
    let columnCount = isList ? 1 : (available + Self.gap) / (columnWidth + Self.gap)
    rowCount = (candidates.count + columnCount - 1) / columnCount
  }

  /// - Parameter typed: the text to emphasise in each label, which shows why the candidate matches.
  func row(_ row: Int, selection: Int?, typed: Substring, dim: Cell.Style) -> [Cell] {
    var cells: [Cell] = []
    for (column, index) in stride(from: row, to: candidates.count, by: rowCount).enumerated() {
      var entry = entry(at: index, typed: typed, dim: dim)
      if index == selection {
        entry = entry.padded(to: columnWidth).map { Cell(text: $0.text, width: $0.width, style: Self.selected) }
      }
      cells = cells.padded(to: column * (columnWidth + Self.gap)) + entry
    }
    return cells
  }

  /// The label, truncated at its end. If an adjacent label begins with the same text, the middle is cut out instead.
  private func label(at index: Int) -> [Cell] {
    let display = candidates[index].display
    let cells = Cell.cells(plain: display.unicodeScalars)
    let cut = cells.truncated(to: labelWidth)
    let neighbours = [index - 1, index + 1].filter(candidates.indices.contains).map { candidates[$0].display }
    guard cells.width > labelWidth else { return cut }
    let looksLikeNeighbour = neighbours.contains { $0.hasPrefix(display.prefix(cut.count - 1)) }
    guard looksLikeNeighbour else { return cut }
    let start = cells.truncated(to: labelWidth / 3)
    // Truncate in reverse to keep the label's end. Drop the ellipsis that this adds, because `start` has one.
    let end = Array(cells.reversed()).truncated(to: labelWidth - start.width + 1).dropLast().reversed()
    return start + end
  }

  private func entry(at index: Int, typed: Substring, dim: Cell.Style) -> [Cell] {
    let candidate = candidates[index]
    var cells = label(at: index)
    let wanted = Cell.cells(plain: typed.unicodeScalars).map { $0.text.lowercased() }
    if let match = cells.map({ $0.text.lowercased() }).firstRange(of: wanted) {
      for index in match { cells[index].style = Self.matched }
    }
    if let description = candidate.description, !description.isEmpty {
      cells = cells.padded(to: labelWidth + Self.gap) + Cell.cells(plain: description.unicodeScalars, style: dim)
    }
    return cells.truncated(to: columnWidth)
  }
}

extension [Cell] {
  fileprivate func padded(to columns: Int) -> [Cell] {
    self + Array(repeating: Cell(text: " ", width: 1, style: .plain), count: Swift.max(columns - width, 0))
  }
}
