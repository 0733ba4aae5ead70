import Essentials

/// The fewest lines to remove and add to turn one text into another, by Myers' algorithm ("An O(ND) Difference Algorithm
/// and Its Variations", 1986). The result is that of the standard library's `difference(from:)`, whose memory can't be
/// limited: it grows with the square of the edits, even if one text is short.
struct EditScript {
  /// Enough for 4,000 edits, and for any texts whose lengths multiply to at most four million. A cell takes four bytes.
  private static let cellsMax = 9_000_000
  /// Texts that repeat their lines need many comparisons for few cells.
  private static let comparisonsMax = 50_000_000

  /// The offsets of lines in the old text and in the new text.
  private(set) var removed = Set<Int>()
  private(set) var added = Set<Int>()

  private let oldCount: Int
  private let newCount: Int
  /// A row for each number of edits, with a cell for each possible number of removals among them. A cell holds the
  /// furthest position in the old text that those edits can reach.
  private var cells: [Int32] = []
  private var rowStarts: [Int] = []

  /// Nil if the texts differ too much.
  init?(from old: ArraySlice<Data>, to new: ArraySlice<Data>) {
    oldCount = old.count
    newCount = new.count
    cells.reserveCapacity(min(Self.cellsMax, (oldCount + 1) * (newCount + 1)))
    var comparisonCount = 0
    for edits in 0...(oldCount + newCount) {
      rowStarts.append(cells.count)
      for removals in fewestRemovals(among: edits)...min(edits, oldCount) {
        let start = edits == 0 ? 0 : lastEdit(of: edits, removals).end
        let shift = (edits - removals) - removals  // From a position in the old text to that in the new one.
        var position = start
        while position < oldCount, position + shift < newCount,
          old[old.startIndex + position] == new[new.startIndex + position + shift]
        { position += 1 }
        if position >= oldCount, position + shift >= newCount {
          traceBack(from: edits, removals)
          return
        }
        comparisonCount += position - start
        guard cells.count < Self.cellsMax, comparisonCount < Self.comparisonsMax else { return nil }
        cells.append(Int32(position))
      }
    }
  }

  private func fewestRemovals(among edits: Int) -> Int { max(0, edits - newCount) }

  /// Chooses the last edit on the way to a cell, and returns the position in the old text after it.
  private func lastEdit(of edits: Int, _ removals: Int) -> (isRemoval: Bool, end: Int) {
    let previousRow = rowStarts[edits - 1] - fewestRemovals(among: edits - 1)
    let afterRemoval = removals > 0 ? Int(cells[previousRow + removals - 1]) + 1 : -1
    let afterAddition = removals < edits ? Int(cells[previousRow + removals]) : -1
    return (afterRemoval > afterAddition, max(afterRemoval, afterAddition))
  }

  private mutating func traceBack(from editCount: Int, _ removalCount: Int) {
    var removals = removalCount
    for edits in stride(from: editCount, to: 0, by: -1) {
      let edit = lastEdit(of: edits, removals)
      if edit.isRemoval {
        removed.insert(edit.end - 1)
        removals -= 1
      } else {
        added.insert(edit.end + edits - 2 * removals - 1)
      }
    }
  }
}
