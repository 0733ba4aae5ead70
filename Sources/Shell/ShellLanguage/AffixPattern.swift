/// The pattern in `${NAME#PATTERN}` or `${NAME%PATTERN}`. Its typed `*` and `?` are wildcards, and a variable's are not.
package struct AffixPattern {
  private enum Piece: Equatable { case byte(UInt8), character, anything }

  /// In the order in which the text is read, which is from its end for a suffix.
  private let pieces: [Piece]
  private let isSuffix: Bool

  package init(_ word: Word, isSuffix: Bool) {
    var pieces = word.bytes.map(Piece.byte)
    for index in word.activeSymbols {
      if word.bytes[index] == UInt8(ascii: "*") { pieces[index] = .anything }
      if word.bytes[index] == UInt8(ascii: "?") { pieces[index] = .character }
    }
    self.pieces = isSuffix ? pieces.reversed() : pieces
    self.isSuffix = isSuffix
  }

  /// The number of bytes that match at the text's beginning or end; 0 if none do. The text is read only once.
  package func length(in text: [UInt8], isLongest: Bool) -> Int {
    var positions: [Int] = []  // The pieces that may come next, in ascending order.
    enter(0, into: &positions)
    var next: [Int] = []
    var length = 0
    for count in 0... {
      let index = isSuffix ? text.count - count - 1 : count
      if positions.last == pieces.count {
        length = count
        if !isLongest { break }
      }
      guard text.indices.contains(index), !positions.isEmpty else { break }
      // In UTF-8, the byte after a character is no continuation byte.
      let boundary = isSuffix ? index : index + 1
      let endsCharacter = boundary == 0 || boundary == text.count || !UTF8.isContinuation(text[boundary])
      next.removeAll(keepingCapacity: true)
      for position in positions where position < pieces.count {
        switch pieces[position] {
        case .byte(let byte): if byte == text[index] { enter(position + 1, into: &next) }
        case .character: enter(endsCharacter ? position + 1 : position, into: &next)
        case .anything: enter(position, into: &next)
        }
      }
      swap(&positions, &next)
    }
    return length
  }

  /// Adds a position, and the one after each `*` there, which may match nothing.
  private func enter(_ start: Int, into positions: inout [Int]) {
    for position in start...pieces.count {
      if position > positions.last ?? -1 { positions.append(position) }
      guard position < pieces.count, pieces[position] == .anything else { return }
    }
  }
}
