/// Tests lines against a ``RegexProgram`` in linear time. It caches state transitions in a table (a lazy DFA), so that
/// most characters take one lookup.
///
/// An atom is a part of the pattern that matches one character. Swift's `Regex` decides which characters match each
/// atom, so this automaton agrees with `Regex` on character classes and case folding.
package final class RegexAutomaton {
  private struct State: Hashable {
    var active: [Int] = []  // The program's steps that partial matches have reached.
    var left = RegexProgram.Neighbour.edge  // The kind of the previous character.
  }

  private typealias CharacterClass = RegexProgram.CharacterClass

  /// The numbers of the special states. `uncached` stands for any state that the table has no room for.
  private static let uncached = 0, matched = 1, lineStart = 2
  /// The number of columns in the table: 128 for ASCII, and 128 for classes of other characters as they are found.
  private static let width = 256
  /// The column for the end of the line. It reuses the newline's column, because no line contains that character.
  private static let lineEnd = 0x0a

  private let program: RegexProgram
  private let reversed: RegexProgram  // Matches from right to left, for `longestMatches(in:)`.
  private let atoms: [Regex<AnyRegexOutput>]
  private let wordCharacter = /\w/
  private var classes = [CharacterClass?](repeating: nil, count: 0x80)  // By column. ASCII is classified lazily.
  private var columns: [Character: Int] = [:]
  private lazy var invalidByteColumn = column(of: "\u{fffd}")
  private var states = [State(), State(), State()]  // By number, starting with the three special states.
  private var stateNumbers: [State: Int] = [:]
  /// The number of the next state, at `state * width + column`; `uncached` if that move hasn't been cached.
  private var table = [UInt16](repeating: 0, count: 3 * width)
  /// Marks the ASCII pairs `ab` for which `ab` and `b` lead from the start state to the same state, so that `a` can be
  /// skipped. Most pairs qualify. Unlike transitions, these lookups are independent, so the CPU can overlap them.
  private let isSkippablePair: UnsafeMutableBufferPointer<Bool>
  private var cacheBytesLeft = 4 << 20
  /// The result of the last move that wasn't in the table.
  private var lastComputed = State()

  package init(_ tree: RegexTree) throws {
    program = try RegexProgram(tree)
    reversed = try RegexProgram(tree, reversing: program)
    atoms = try program.atoms.sorted { $0.value < $1.value }
      .map { try Regex(forLines: $0.key.text, ignoresCase: $0.key.ignoresCase) }
    isSkippablePair = .allocate(capacity: 1 << 16)
    isSkippablePair.initialize(repeating: false)
    classes[Self.lineEnd] = CharacterClass()
  }

  deinit { isSkippablePair.deallocate() }

  package func matches(_ line: UnsafeRawBufferPointer) -> Bool {
    var state = Self.lineStart
    var start = 0
    while start < line.count, state != Self.matched {
      (start, state) = followTable(through: line, from: start, in: state)
      // Take the slow path up to the next two adjacent ASCII bytes, where there is always a character boundary.
      var end = start + 1
      while end < line.count, line[end - 1] | line[end] >= 0x80 { end += 1 }
      // In UTF-8, a multibyte sequence is a lead byte (0xc0 or above) followed by continuation bytes.
      let hasMultibyteSequence = (start + 1..<end).contains { line[$0 - 1] >= 0xc0 && UTF8.isContinuation(line[$0]) }
      if !hasMultibyteSequence {
        // Each byte is either ASCII or invalid UTF-8, as in binary data, so no decoding is needed.
        for byte in line[start..<end] where state != Self.matched {
          state = move(from: state, column: byte < 0x80 ? Int(byte) : invalidByteColumn)
        }
      } else {
        for character in String(decoding: line[start..<end], as: UTF8.self) where state != Self.matched {
          state = move(from: state, column: column(of: character))
        }
      }
      start = end
    }
    return state == Self.matched || move(from: state, column: Self.lineEnd) == Self.matched
  }

  /// The longest match at each position that has one, counted in characters.
  package func longestMatches(in line: String) -> [Range<Int>] {
    reversed.longestMatches(in: line.map { characterClass(at: column(of: $0)) })
  }

  /// The fast path for ASCII. Stops before the last byte, a match, or a move that isn't cached.
  private func followTable(through line: UnsafeRawBufferPointer, from start: Int, in first: Int) -> (Int, state: Int) {
    table.withUnsafeBufferPointer { [isSkippablePair] table in
      var position = start
      var state = first
      let last = line.count - 1
      let bytes = line.baseAddress!
      func pair(at offset: Int) -> Int { Int(bytes.loadUnaligned(fromByteOffset: offset, as: UInt16.self)) }
      func next(from state: Int, at offset: Int) -> Int { Int(table[state &* Self.width &+ Int(line[offset])]) }
      let nonASCIIBits = 0x8080
      while position < last, pair(at: position) & nonASCIIBits == 0 {
        let reached = next(from: state, at: position)
        if reached <= Self.matched { break }  // Either `uncached` or `matched`.
        state = reached
        // If this byte leads to the same state from the start state, the earlier bytes no longer matter. Then record
        // whether this pair is skippable, and skip ahead over all pairs that are known to be skippable.
        if state == next(from: Self.lineStart, at: position) {
          let stateIfSkipped = next(from: Self.lineStart, at: position + 1)
          if stateIfSkipped > Self.matched, stateIfSkipped == next(from: state, at: position + 1) {
            isSkippablePair[pair(at: position)] = true
          }
          var end = position  // For speed, check four pairs at a time, and then the rest singly.
          while end &+ 4 <= last, isSkippablePair[pair(at: end)], isSkippablePair[pair(at: end &+ 1)],
            isSkippablePair[pair(at: end &+ 2)], isSkippablePair[pair(at: end &+ 3)]
          { end &+= 4 }
          while end < last, isSkippablePair[pair(at: end)] { end &+= 1 }
          // Stop one byte early, because the byte at `end` may be followed by a combining mark.
          position = max(position, end - 1)
          state = next(from: Self.lineStart, at: position)
        }
        position += 1
      }
      return (position, state)
    }
  }

  private func move(from state: Int, column: Int) -> Int {
    guard column < Self.width, state != Self.uncached else { return computeMove(from: state, column: column) }
    let cell = state * Self.width + column
    if table[cell] == Self.uncached {
      // Also cache the transition from the start state, which `followTable` needs to detect skippable pairs.
      if state != Self.lineStart { _ = move(from: Self.lineStart, column: column) }
      table[cell] = UInt16(computeMove(from: state, column: column))
    }
    return Int(table[cell])
  }

  private func characterClass(at column: Int) -> CharacterClass {
    if classes[column] == nil { classes[column] = classify(Character(Unicode.Scalar(UInt8(column)))) }
    return classes[column]!
  }

  /// Runs the program over one character, and returns the number of the next state, which is cached if there is room.
  private func computeMove(from state: Int, column: Int) -> Int {
    let character = characterClass(at: column)
    if state != Self.uncached { lastComputed = states[state] }
    if program.advance(
      &lastComputed.active, from: lastComputed.left, over: character.kind, accepted: character.accepted)
    {
      return Self.matched
    }
    lastComputed.left = character.kind
    // When the cache is full, an uncached state stays uncached until no partial match remains. Looking up the state
    // before then would cost more than it saves.
    if state == Self.uncached, !lastComputed.active.isEmpty { return Self.uncached }
    lastComputed.active.sort()
    if let known = stateNumbers[lastComputed] { return known }
    guard cacheBytesLeft > 0 else { return Self.uncached }
    cacheBytesLeft -= Self.width * MemoryLayout<UInt16>.size + lastComputed.active.capacity * MemoryLayout<Int>.size
    stateNumbers[lastComputed] = states.count
    states.append(lastComputed)
    table += repeatElement(UInt16(Self.uncached), count: Self.width)
    return states.count - 1
  }

  private func column(of character: Character) -> Int {
    if character.utf8.count == 1, let byte = character.utf8.first { return Int(byte) }
    if let known = columns[character] { return known }
    let newClass = classify(character)
    let column = classes.firstIndex(of: newClass) ?? classes.count
    if column == classes.count { classes.append(newClass) }
    // Limit the cache, because binary data can contain any number of distinct characters.
    if columns.count < 90_000 { columns[character] = column }
    return column
  }

  private func classify(_ character: Character) -> CharacterClass {
    let text = String(character)
    return CharacterClass(
      accepted: atoms.map { text.wholeMatch(of: $0) != nil },
      kind: text.wholeMatch(of: wordCharacter) == nil ? .other : .word)
  }
}
