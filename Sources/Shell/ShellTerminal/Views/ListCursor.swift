import LineEditing

/// The selected row of a list, and the part of the list that is on the screen.
package struct ListCursor: Sendable, Equatable {
  package var row = 0
  /// The first row on the screen.
  package private(set) var top = 0

  package init() {}

  /// Applies a movement key. Returns false for any other key.
  package mutating func move(by key: Key, count: Int, height: Int) -> Bool {
    switch key {
    case .up, .scalar("k"): row -= 1
    case .down, .scalar("j"): row += 1
    case .pageUp, .scalar("\u{2}"): row -= height  // Ctrl-B
    case .pageDown, .scalar("\u{6}"), .scalar(" "): row += height  // Ctrl-F
    case .home, .scalar("g"): row = 0
    case .end, .scalar("G"): row = count - 1
    default: return false
    }
    fit(count: count, height: height)
    return true
  }

  /// Keeps the row within the list and on the screen.
  package mutating func fit(count: Int, height: Int) {
    row = max(0, min(row, count - 1))
    top = max(0, min(top, row, count - height))
    if row >= top + height { top = row - height + 1 }
  }

  /// The rows on the screen.
  package func visible(count: Int, height: Int) -> Range<Int> {
    let start = min(top, count)
    return start..<max(start, min(top + height, count))
  }
}

/// A text that is typed at the bottom of the screen.
package struct TextEntry: Sendable, Equatable {
  package var text: String

  package init(text: String) { self.text = text }

  package mutating func take(_ key: Key) {
    switch key {
    case .scalar("\u{7f}"), .scalar("\u{8}"): _ = text.popLast()  // Backspace
    case .scalar("\u{15}"): text = ""  // Ctrl-U
    case .scalar(let scalar) where scalar.value >= 0x20: text.unicodeScalars.append(scalar)
    case .paste(let pasted): text += pasted.filter { !$0.isNewline }
    default: break
    }
  }
}

extension Key {
  package var isReturn: Bool { self == .scalar("\r") || self == .scalar("\n") }
  package var isEscape: Bool { self == .scalar("\u{1b}") }
}
