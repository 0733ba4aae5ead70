/// Earlier states of the line, for undo. A word that was typed is one change:
///
///     pressed    put a 1 Ctrl-U
///     states     ""  "put "  "put a "  "put a 1"
struct UndoStack {
  struct State: Equatable {
    var text: [Unicode.Scalar]
    var cursor: Int
  }

  private(set) var states: [State] = []
  /// The number of characters in all states.
  private var size = 0
  /// The last key, if it typed a character.
  private var lastTyped: Unicode.Scalar?

  /// The number of characters above which the oldest states are dropped. The newest state is always kept.
  private static let sizeLimit = 1 << 20

  /// Saves the line's state before a key, unless the key continues a typed word. Call this before each key.
  ///
  /// - Parameter isInSequence: true if an earlier key, such as Ctrl-X, has changed the meaning of this one.
  mutating func keep(before key: Unicode.Scalar, isInSequence: Bool = false, _ state: () -> State) {
    let isControl = key.value < 0x20 || (0x7f..<0xa0).contains(key.value)
    let isTyped = !isControl && !isInSequence
    let startsWord = lastTyped == nil || (lastTyped == " " && key != " ")
    lastTyped = isTyped ? key : nil
    if isTyped, !startsWord { return }
    let state = state()
    guard state.text != states.last?.text else { return }
    states.append(state)
    size += state.text.count
    while size > Self.sizeLimit, states.count > 1 { size -= states.removeFirst().text.count }
  }

  /// Pops states until one differs from the current text, and returns that state. Returns nil if none differs.
  mutating func undo(_ text: [Unicode.Scalar]) -> State? {
    while let state = states.popLast() {
      size -= state.text.count
      if state.text != text { return state }
    }
    return nil
  }
}
