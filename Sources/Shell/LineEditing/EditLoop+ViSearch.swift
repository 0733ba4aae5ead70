import CEditline
import Platform

/// A history search with vi's `/` or `?`.
///
/// It replaces libedit's search, which corrupts the heap: given an empty pattern, libedit appends to the previous
/// pattern without checking its length. On macOS, its Backspace also moves the cursor before the start of the line.
struct ViSearch {
  var pattern = ""
  var isBackward: Bool

  var status: String { (isBackward ? "/" : "?") + pattern }

  /// The position of the nearest other entry that contains the pattern, as text or as a basic regular expression.
  func position(from start: Int, in entries: [String]) -> Int? {
    var expression = regex_t()
    let isExpression = regcomp(&expression, pattern, REG_NOSUB) == 0
    defer { if isExpression { regfree(&expression) } }
    func matches(_ entry: String) -> Bool {
      strstr(entry, pattern) != nil || (isExpression && regexec(&expression, entry, 0, nil, 0) == 0)
    }
    if isBackward { return entries.prefix(start).lastIndex(where: matches) }
    return entries.dropFirst(start + 1).firstIndex(where: matches)
  }
}

extension EditLoop {
  /// Reads a pattern and shows the entry that it finds. An empty pattern stands for the previous one.
  func beginViSearch(backward: Bool) -> UInt8 {
    var search = ViSearch(isBackward: backward)
    defer { pendingViSearch = nil }
    while true {
      pendingViSearch = search
      var character: wchar_t = 0
      guard el_wgetc(line, &character) == 1 else { return UInt8(CC_EOF) }
      switch Unicode.Scalar(wide: character) {
      case "\r", "\n":
        if search.pattern.isEmpty { search.pattern = lastViSearch.pattern }
        lastViSearch = search
        return repeatViSearch(reversed: false)
      case .some(.escape): return UInt8(CC_NORM)
      case .some(.backspace), .some(.del):
        if search.pattern.isEmpty { return UInt8(CC_NORM) }
        search.pattern.removeLast()
      case Unicode.Scalar(KeyBinding.insertPaste.rawValue):
        search.pattern += pasted.prefix { !$0.isNewline }
        pasted = ""
      case let scalar? where scalar.properties.generalCategory != .control:
        search.pattern.unicodeScalars.append(scalar)
      default: break
      }
    }
  }

  /// vi's `n` and `N`. Up and Down continue from the entry that is found.
  func repeatViSearch(reversed: Bool) -> UInt8 {
    var search = lastViSearch
    if reversed { search.isBackward.toggle() }
    let entries = history.entries
    let start = historyWalk?.position ?? entries.count
    guard !search.pattern.isEmpty, let found = search.position(from: start, in: entries) else { return UInt8(CC_ERROR) }
    var typed = lineState  // The line that Down eventually returns to. A walk in progress has already saved it.
    if let historyWalk, start < entries.count { typed = historyWalk.typed }
    replaceLine(with: Array(entries[found].unicodeScalars), cursor: 0)
    historyWalk = HistoryWalk(typed: typed, substring: "", position: found, shown: lineAndCursor().line)
    return UInt8(CC_REFRESH)
  }
}
