/// The word that a completion replaces, within its line.
struct CompletedWord {
  let line: UndoStack.State  // The line's scalars and the cursor.
  let range: Range<Int>  // The word's indices in `line.text`.

  var text: String { String(String.UnicodeScalarView(line.text[range])) }

  /// The word and line after a replacement, with the cursor at the end of the word.
  func replaced(with insertion: String) -> CompletedWord {
    var text = line.text
    text.replaceSubrange(range, with: insertion.unicodeScalars)
    let end = range.lowerBound + insertion.unicodeScalars.count
    return CompletedWord(line: .init(text: text, cursor: end), range: range.lowerBound..<end)
  }

  /// The word after one character was typed or deleted at the cursor. Nil for any other edit, or if the cursor is then
  /// at the start of the word or after a space.
  func continued(in new: UndoStack.State) -> CompletedWord? {
    let start = range.lowerBound
    let lengthChange = new.cursor - line.cursor
    guard abs(lengthChange) == 1, new.cursor > start, !new.text[new.cursor - 1].properties.isWhitespace,
      new.text[..<start] == line.text[..<start], new.text[new.cursor...] == line.text[line.cursor...]
    else { return nil }
    return CompletedWord(line: new, range: start..<(range.upperBound + lengthChange))
  }

  var endsLine: Bool { range.upperBound == line.text.count }

  /// Whether the word has fewer characters than `other`, not counting quotes and backslashes.
  func isShorter(than other: String) -> Bool { Self.unquoted(text).count < Self.unquoted(other).count }

  private static func unquoted(_ text: String) -> [Unicode.Scalar] {
    text.unicodeScalars.filter { !#"'"\"#.unicodeScalars.contains($0) }
  }

  /// Whether a text contains all of the word's characters in order, ignoring case and quoting.
  func abbreviates(_ other: String) -> Bool {
    var rest = other.lowercased().unicodeScalars[...]
    for scalar in Self.unquoted(text.lowercased()) {
      guard let found = rest.firstIndex(of: scalar) else { return false }
      rest = rest[found...].dropFirst()
    }
    return true
  }
}

extension CompletedWord {
  /// - Parameter offsets: the word's position in the line, as UTF-8 offsets.
  init(line: UndoStack.State, offsets: Range<Int>) {
    func index(atOffset offset: Int) -> Int {
      var seen = 0
      for (index, scalar) in line.text.enumerated() {
        if seen >= offset { return index }
        seen += UTF8.width(scalar)
      }
      return line.text.count
    }
    self.init(line: line, range: index(atOffset: offsets.lowerBound)..<index(atOffset: offsets.upperBound))
  }
}
