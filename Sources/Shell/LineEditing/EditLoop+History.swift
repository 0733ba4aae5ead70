import CEditline

/// A walk through the history with Up and Down, among the entries that contain the typed text.
struct HistoryWalk {
  /// The line before the walk. It comes after the newest entry.
  let typed: UndoStack.State
  /// The text that an entry must contain.
  let substring: String
  /// The index of the shown entry in the history; the number of entries if the typed line is shown.
  var position: Int
  var shown: [Unicode.Scalar]  // The line as the walk left it, to detect edits.
}

/// A word that Alt-. has inserted, and that the next Alt-. replaces.
struct InsertedWord {
  /// The index of the history entry that the word comes from.
  var position: Int
  var length: Int
  /// The line after the word was inserted.
  var line: UndoStack.State
}

extension EditLoop {
  /// Shows the nearest older (`step` is -1) or newer (`step` is 1) entry that contains the text before the cursor.
  /// Stepping past the newest entry restores the typed line.
  func showHistory(by step: Int) -> UInt8 {
    let (text, cursor) = lineAndCursor()
    let entries = history.entries
    func newWalk(from position: Int, substring: ArraySlice<Unicode.Scalar> = []) -> HistoryWalk {
      HistoryWalk(
        typed: .init(text: text, cursor: cursor), substring: String(String.UnicodeScalarView(substring)),
        position: position, shown: text)
    }
    let current = historyWalk.flatMap { $0.position < entries.count ? $0 : nil }
    let next: HistoryWalk?
    if let found = endedSearch?.current.position, found < entries.count {
      // Continue from the entry that Ctrl-R has just found.
      next = neighbour(of: newWalk(from: found), by: step)
    } else if let current, current.shown == text {
      next = neighbour(of: current, by: step)
    } else {
      // Start a new walk. If the line is an edited entry that matches no other, step on from that entry instead.
      next =
        neighbour(of: newWalk(from: entries.count, substring: text[..<cursor]), by: step)
        ?? current.flatMap { neighbour(of: newWalk(from: $0.position), by: step) }
    }
    guard var walk = next else { return UInt8(CC_NORM) }
    if walk.position == entries.count {
      replaceLine(with: walk.typed.text, cursor: walk.typed.cursor)
    } else {
      replaceLine(with: Array(entries[walk.position].unicodeScalars))
    }
    walk.shown = lineAndCursor().line
    historyWalk = walk
    return UInt8(CC_REFRESH)
  }

  /// Moves the walk to the next entry that matches and differs from the shown line; nil at the end of the history.
  private func neighbour(of walk: HistoryWalk, by step: Int) -> HistoryWalk? {
    let entries = history.entries
    let shown = String(String.UnicodeScalarView(walk.shown))
    var walk = walk
    walk.position += step
    while entries.indices.contains(walk.position) {
      let entry = entries[walk.position]
      if entry.offset(ofSearched: walk.substring) != nil, !entry.utf8.elementsEqual(shown.utf8) { break }
      walk.position += step
    }
    return (0...entries.count).contains(walk.position) ? walk : nil
  }

  /// Inserts the last word of the newest entry. Each repetition replaces it with the last word of an older entry.
  func insertLastWord() -> UInt8 {
    let (text, cursor) = lineAndCursor()
    let isRepetition = insertedWord?.line == UndoStack.State(text: text, cursor: cursor)
    let previousInsertion = isRepetition ? insertedWord : nil
    let textToReplace = text[(cursor - (previousInsertion?.length ?? 0))..<cursor]
    var position = previousInsertion?.position ?? history.entries.count
    while position > 0 {
      position -= 1
      guard let word = configuration.lastWord(history.entries[position]).map({ Array($0.unicodeScalars) }),
        !word.isEmpty, word[...] != textToReplace
      else { continue }
      el_deletestr(line, Int32(textToReplace.count))
      el_winsertstr(line, wide(word))
      insertedWord = InsertedWord(position: position, length: word.count, line: lineState)
      return UInt8(CC_REFRESH)
    }
    return UInt8(CC_NORM)
  }
}
