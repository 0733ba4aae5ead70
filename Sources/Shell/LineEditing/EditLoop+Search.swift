import CEditline
import Platform

/// The incremental search of Ctrl-R. It replaces libedit's, which compiles a regular expression for each position in
/// an entry and so takes seconds for a pasted certificate.
struct HistorySearch {
  struct Step {
    var word = ""
    var isBackward: Bool
    /// The position of the shown entry in the history. The typed line comes after the newest entry.
    var position: Int
    var cursor: Int
    var isFound = true
  }

  /// The line before the search.
  let typed: String
  /// The initial state, and one step for each key typed since. Backspace removes the last step.
  var steps: [Step]

  var current: Step { steps.last! }

  var status: String {
    "\(current.isBackward ? "search" : "search forward"): \(current.word)\(current.isFound ? "" : " (nothing)")"
  }

  func text(at position: Int, of entries: [String]) -> String { position < entries.count ? entries[position] : typed }

  /// Appends a step that shows the nearest entry containing `word`, or that stays in place if there is none. With
  /// `skipsShown`, it passes over the shown entry and its copies.
  mutating func find(_ word: String, backward: Bool, skipsShown: Bool, in entries: [String]) {
    var step = current
    step.word = word
    step.isBackward = backward
    step.isFound = false
    let shown = text(at: step.position, of: entries)
    for position in stride(from: step.position, through: backward ? 0 : entries.count, by: backward ? -1 : 1) {
      let entry = text(at: position, of: entries)
      guard let offset = entry.offset(ofSearched: word), !skipsShown || entry != shown else { continue }
      step.cursor = entry.utf8.prefix(offset).count { !UTF8.isContinuation($0) }  // Converts bytes to scalars.
      step.position = position
      step.isFound = true
      break
    }
    steps.append(step)
  }
}

extension String {
  /// The UTF-8 offset of the first match of `text`. The search ignores ASCII case unless `text` has capitals.
  func offset(ofSearched text: String) -> Int? {
    let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
    let ignoresCase = !text.utf8.contains(where: capitals.contains)
    func lowercased(_ byte: UInt8) -> UInt8 { capitals.contains(byte) ? byte | 0x20 : byte }
    let searched = ignoresCase ? String(decoding: utf8.map(lowercased), as: UTF8.self) : self
    return searched.withCString { start in strstr(start, text).map { UnsafePointer($0) - start } }
  }
}

extension EditLoop {
  /// Begins a search. If the key was pressed during a search, resumes that search at its next match.
  func searchHistory(backward: Bool) -> UInt8 {
    if var search = endedSearch {
      search.find(search.current.word, backward: backward, skipsShown: true, in: history.entries)
      show(search)
    } else {
      let (text, cursor) = lineAndCursor()
      historySearch = HistorySearch(
        typed: String(String.UnicodeScalarView(text)),
        steps: [.init(isBackward: backward, position: history.entries.count, cursor: cursor)])
    }
    return UInt8(CC_REFRESH)
  }

  /// Returns true if a search has used the key. Any other key ends the search, and then has its usual effect.
  func passToSearch(_ key: Key) -> Bool {
    endedSearch = nil
    guard var search = historySearch.take() else { return false }
    switch key {
    case .scalar(.escape): return true
    case .scalar(.control("G")):  // Cancels the search, and restores the typed line.
      search.steps.removeSubrange(1...)
      show(search)
      historySearch = nil
    case .scalar(.backspace), .scalar(.del):
      if search.steps.count > 1 { search.steps.removeLast() }
      show(search)
    case .scalar(let scalar) where scalar.properties.generalCategory != .control:
      let step = search.current
      search.find(step.word + String(scalar), backward: step.isBackward, skipsShown: false, in: history.entries)
      show(search)
    default:
      endedSearch = search  // The key's command, such as another Ctrl-R, may continue from this search.
      return false
    }
    prepareForKey()
    return true
  }

  private func show(_ search: HistorySearch) {
    historySearch = search
    let text = search.text(at: search.current.position, of: history.entries)
    replaceLine(with: Array(text.unicodeScalars), cursor: search.current.cursor)
  }
}
