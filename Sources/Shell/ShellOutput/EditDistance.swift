import Essentials

extension LineDifference {
  /// Limits the search to a fraction of a second. It suffices for all texts whose lengths multiply to four million.
  private static let stepsMax = 25_000_000

  /// The fewest lines to remove and add to turn one text into the other, or nil if that takes too long to find out.
  ///
  /// This is the forward pass of Myers' algorithm ("An O(ND) Difference Algorithm and Its Variations", 1986).
  static func editCount(from old: ArraySlice<Data>, to new: ArraySlice<Data>) -> Int? {
    // For each number of removals among the edits so far, the furthest offset in `old` that those edits can reach.
    var furthest: [Int] = []
    var stepCount = 0
    for edits in 0...(old.count + new.count) {
      if edits <= old.count { furthest.append(0) }
      for removals in (max(0, edits - new.count)..<furthest.count).reversed() {
        let start = max(furthest[removals], removals > 0 ? furthest[removals - 1] + 1 : 0)
        var oldIndex = old.startIndex + start
        var newIndex = new.startIndex + start + edits - 2 * removals
        while oldIndex < old.endIndex, newIndex < new.endIndex, old[oldIndex] == new[newIndex] {
          oldIndex += 1
          newIndex += 1
        }
        if oldIndex >= old.endIndex, newIndex >= new.endIndex { return edits }
        furthest[removals] = oldIndex - old.startIndex
        stepCount += 1 + furthest[removals] - start
        if stepCount > stepsMax { return nil }
      }
    }
    return nil
  }
}
