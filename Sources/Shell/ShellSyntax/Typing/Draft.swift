import ShellLanguage

/// A text that is still being typed: the kind of text at each byte, and the statements. The last may be unfinished.
package struct Draft {
  package enum Place: Sendable { case gap, word, quoted, comment, hereDocument, systemLine, skipped }

  package private(set) var places: [Place] = []
  package private(set) var statements: [Statement] = []
  /// The position of a quote that is never closed.
  package private(set) var openQuote: Int?
  package private(set) var variables: [(name: String, range: Range<Int>)] = []
  /// The text within each outermost `$(…)`.
  package private(set) var substitutions: [Range<Int>] = []

  /// - Parameter isLast: true if no statements follow this one. The rest of the text stays plain.
  package init(
    _ bytes: [UInt8], _ parser: Parser, continuation: LineContinuation?, until isLast: (Statement) -> Bool
  ) {
    var tokenizer = Tokenizer(rule: parser.systemLineRule, continuation: continuation)
    for (position, byte) in bytes.enumerated() {
      let before = tokenizer.place
      if byte == UInt8(ascii: "$"), tokenizer.takesVariables,
        let (name, end) = Word.variableName(in: bytes[(position + 1)...])
      {
        variables.append((name, position..<end))
      }
      let statement = Self.read(byte, &tokenizer)
      if let length = tokenizer.lengthOfOpenSubstitution, length > 0 {
        let start = max(0, position + 1 - length)
        if substitutions.last?.lowerBound == start { substitutions.removeLast() }
        substitutions.append(start..<(position + 1))
      }
      let place = tokenizer.place
      if place == .quoted, before != .quoted { openQuote = places.count }
      if before == .quoted {
        places.append(.quoted)  // Includes the closing quote.
      } else if byte == UInt8(ascii: "\n"), place != before {
        places.append(.gap)  // A newline between two kinds of text belongs to neither.
      } else {
        places.append(place)
      }
      guard let statement else { continue }
      statements.append(statement)
      if isLast(statement) {
        places += Array(repeating: .word, count: bytes.count - places.count)
        return
      }
    }
    if tokenizer.place != .quoted { openQuote = nil }
    if let last = tokenizer.unfinishedStatement { statements.append(last) }
  }

  /// Returns the statement that a byte ends.
  private static func read(_ byte: UInt8, _ tokenizer: inout Tokenizer) -> Statement? {
    withUnsafePointer(to: byte) { pointer in
      let buffer = UnsafeBufferPointer(start: pointer, count: 1)
      var position = 0
      var statement: Statement?
      // After an error, the tokenizer may read the byte again, to skip it.
      while position == 0 { statement = (try? tokenizer.next(buffer, &position)) ?? statement }
      return statement
    }
  }

  /// True for the `!` before a line for the system shell.
  package func isSystemLineStart(at index: Int) -> Bool {
    places[index] == .systemLine && (index == 0 || places[index - 1] != .systemLine)
  }
}
