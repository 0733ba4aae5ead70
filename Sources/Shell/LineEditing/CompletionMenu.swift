/// The menu of completion candidates below the line. The selected candidate also replaces the word in the line.
///
///     etch> get /app/leader
///     db/       leader                the visible rows of the grid
///     flags/    web.json
///     = web-2                         the selected candidate's preview
///     searching…; rows 1-2 of 9       the footer
struct CompletionMenu {
  enum Movement { case next, previous, left, right, pageUp, pageDown }

  /// The space below the line.
  struct Size {
    var columns: Int
    var rows: Int
  }

  let completion: Completion
  /// The word as it was before a candidate was selected. Escape restores it.
  var word: CompletedWord
  /// True if the candidates were found for an earlier word, so that some may be missing.
  private(set) var isStale = false
  private(set) var selection: Int?
  var preview: String?
  private var firstRow = 0  // The first visible row of the grid.
  private let widths: MenuGrid.Widths

  init(_ completion: Completion, word: CompletedWord) {
    self.completion = completion
    self.word = word
    widths = MenuGrid.Widths(of: completion.candidates)
  }

  var candidates: [Completion.Candidate] { completion.candidates }
  var selected: Completion.Candidate? { selection.map { candidates[$0] } }
  /// The word as it appears in the line.
  var shownWord: CompletedWord { selected.map { word.replaced(with: $0.insertion) } ?? word }

  /// The menu to show for an edited line until the completer responds. Nil if the edit closes the menu.
  func narrowed(to line: UndoStack.State) -> CompletionMenu? {
    guard completion.failure == nil, let word = shownWord.continued(in: line) else { return nil }
    let typed = word.text
    var remaining = completion
    remaining.candidates = candidates.filter { $0.insertion.utf8.starts(with: typed.utf8) }
    if remaining.candidates.isEmpty { remaining.candidates = candidates.filter { word.abbreviates($0.insertion) } }
    var menu = CompletionMenu(remaining, word: word)
    menu.isStale = true
    return menu
  }

  /// The menu with a newer result for the same word. The selection stays, even if the result lacks that candidate.
  func updated(with newer: Completion) -> CompletionMenu {
    guard let selected else { return CompletionMenu(newer, word: word) }
    var newer = newer
    let index = newer.candidates.firstIndex { $0.insertion.utf8.elementsEqual(selected.insertion.utf8) }
    if index == nil { newer.candidates.insert(selected, at: 0) }
    var menu = CompletionMenu(newer, word: word)
    menu.selection = index ?? 0
    menu.preview = preview
    menu.firstRow = firstRow
    return menu
  }

  mutating func move(_ movement: Movement, in size: Size) {
    guard let last = candidates.indices.last else { return }
    preview = nil
    guard let current = selection else {
      selection = movement == .previous ? last : 0
      return
    }
    let frame = frame(in: size)
    let rowCount = frame.grid.rowCount  // The grid is filled column by column, so this is the step to the next column.
    switch movement {
    case .next: selection = current == last ? 0 : current + 1
    case .previous: selection = current == 0 ? last : current - 1
    case .left: if current >= rowCount { selection = current - rowCount }
    case .right: if current / rowCount < last / rowCount { selection = min(current + rowCount, last) }
    case .pageUp: selection = max(current - frame.visibleRows, 0)
    case .pageDown: selection = min(current + frame.visibleRows, last)
    }
  }

  /// Scrolls to the selection, and returns the rows to show.
  mutating func rows(in size: Size, dim: Cell.Style) -> [[Cell]] {
    let frame = frame(in: size)
    if let selection {
      let row = selection % frame.grid.rowCount
      firstRow = max(min(firstRow, row), row + 1 - frame.visibleRows)  // Scrolls as little as possible.
    }
    firstRow = min(firstRow, frame.grid.rowCount - frame.visibleRows)
    let visible = firstRow..<(firstRow + frame.visibleRows)
    let typed = word.text.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
    var rows = visible.map { frame.grid.row($0, selection: selection, typed: typed, dim: dim) }
    func add(_ text: String) { rows.append(Cell.cells(plain: text.unicodeScalars, style: dim)) }
    // Begin the preview with "= ", so that a short value doesn't look like another candidate.
    if frame.hasPreviewRow, selection != nil { add(preview.map { "= \($0)" } ?? "") }
    var footer = completion.footer.map { [$0] } ?? []
    if visible.count < frame.grid.rowCount {
      footer.append("rows \(firstRow + 1)-\(visible.upperBound) of \(frame.grid.rowCount)")
    }
    if !footer.isEmpty, rows.count < size.rows { add(footer.joined(separator: "; ")) }
    return rows
  }

  private struct Frame {
    let grid: MenuGrid
    let visibleRows: Int
    let hasPreviewRow: Bool
  }

  /// Divides the rows among the grid, preview and footer. A small screen loses the preview first, and then the footer.
  private func frame(in size: Size) -> Frame {
    let hasPreviewRow = size.rows >= 3 && candidates.contains { $0.preview != nil }
    var height = hasPreviewRow ? size.rows - 1 : size.rows
    let grid = MenuGrid(candidates, widths: widths, columns: size.columns, height: height)
    if completion.footer != nil || grid.rowCount > height { height -= 1 }
    return Frame(grid: grid, visibleRows: min(max(height, 1), grid.rowCount), hasPreviewRow: hasPreviewRow)
  }
}
