import ShellLanguage
import ShellOutput
import ShellTerminal

/// Shortens and wraps texts whose end matters as much as their beginning: keys, questions, and errors with a remedy.
extension String {
  /// The text without its middle, if it is too wide.
  func shortened(to columns: Int) -> String {
    guard columnCount > columns else { return self }
    let start = prefix(columns: columns / 3)
    let end = String(reversed()).prefix(columns: columns - start.columnCount - 1).reversed()
    return start + "…" + String(end)
  }

  /// The text in at most `count` rows. Rows break between words if the result fits, and otherwise at the last column.
  func rows(columns: Int, atMost count: Int) -> [String] {
    guard columnCount > columns, count > 1 else { return [shortened(to: columns)] }
    // Count one column less per row, because a wide character can leave the last column empty.
    let text = shortened(to: (columns - 1) * count)
    let wordWrapped = wrapped(text, at: columns)
    let fits = wordWrapped.count <= count && wordWrapped.allSatisfy { $0.columnCount <= columns }
    return fits ? wordWrapped : ScreenLine(text).hardWrapped(to: columns).map(\.text)
  }

  /// Shortens a name so that it shows where it differs from its neighbours in the list, by eliding part of their common
  /// prefix. The result may still be too wide.
  ///
  ///     payments-service-7d9f8b6c5-abcde      paymen…8b6c5-abcde
  ///     payments-service-7d9f8b6c5-fghij      paymen…8b6c5-fghij
  func distinguished(from neighbours: [String], columns: Int) -> String {
    guard columnCount > columns else { return self }
    let sharedLength = neighbours.map { neighbour in zip(self, neighbour).prefix { $0 == $1 }.count }.max() ?? 0
    let start = prefix(columns: columns / 3)
    let room = columns - start.columnCount - 1
    let fittingSuffixStart = count - String(reversed()).prefix(columns: room).count
    // Resume shortly before the first difference, or earlier if the rest of the name still fits.
    let resumeAt = Swift.min(sharedLength - room / 4, fittingSuffixStart)
    return resumeAt > start.count ? start + "…" + dropFirst(resumeAt) : shortened(to: columns)
  }
}
