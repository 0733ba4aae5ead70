import Essentials

/// A line that `grep` prints, without its key.
struct FoundLine {
  enum Kind { case selected, context, groupStart }  // `groupStart` is not a line, but marks where `--` may be printed.

  var text = Data()
  var kind = Kind.selected
  /// The line number, counted from 1. It is 0 unless a ``LineSelection`` produced the line.
  var number = 0
}

/// Chooses the lines of one text as `grep -v`, `-o`, `-A` and `-B` do.
struct LineSelection {
  var isInverted = false
  var isOnlyMatching = false
  /// The line counts of -B and -A. If set, even to 0, a `groupStart` marker precedes each run of adjacent lines.
  var context: (before: Int, after: Int)?

  /// - Parameter maxCount: the number of selected lines after which even a matching line is only context.
  func lines(in text: Data, matching pattern: LinePattern, maxCount: Int) -> [FoundLine] {
    text.withUnsafeBytes { bytes in
      var lines: [UnsafeRawBufferPointer] = []
      bytes.forEachLine { lines.append($0) }
      var found: [FoundLine] = []
      var firstUnshownIndex = 0
      func show(_ index: Int, as kind: FoundLine.Kind) {
        if context != nil, found.isEmpty || index > firstUnshownIndex { found.append(FoundLine(kind: .groupStart)) }
        firstUnshownIndex = index + 1
        // -o prints nothing for a line that doesn't match. With -v, the matching lines are the context lines.
        let matchingKind: FoundLine.Kind = isInverted ? .context : .selected
        if isOnlyMatching, kind != matchingKind { return }
        let parts = isOnlyMatching ? pattern.matchingParts(of: lines[index]) : [Data(lines[index])]
        found += parts.map { FoundLine(text: $0, kind: kind, number: index + 1) }
      }
      let (before, after) = context ?? (0, 0)
      let matches = pattern.test
      var lastSelected: Int?
      var selectedCount = 0
      for index in lines.indices {
        if selectedCount < maxCount, matches(lines[index]) != isInverted {
          for earlier in max(firstUnshownIndex, index - before)..<index { show(earlier, as: .context) }
          show(index, as: .selected)
          lastSelected = index
          selectedCount += 1
        } else if let lastSelected, index - lastSelected <= after {
          show(index, as: .context)
        }
      }
      return found
    }
  }
}
