import Platform
import CEditline

extension EditLoop {
  func keepForUndo(before character: wchar_t) {
    guard let key = Unicode.Scalar(wide: character) else { return }
    undoStack.keep(before: key, isInSequence: decoder.isInSequence) { lineState }
  }

  func undo() -> UInt8 {
    if let earlier = undoStack.undo(lineAndCursor().line) { lineState = earlier }
    return UInt8(CC_REFRESH)
  }

  var lineState: UndoStack.State {
    get {
      let (text, cursor) = lineAndCursor()
      return .init(text: text, cursor: cursor)
    }
    set { replaceLine(with: newValue.text, cursor: newValue.cursor) }
  }

  /// Replaces the whole line. The cursor goes to the end unless a position is given.
  func replaceLine(with new: [Unicode.Scalar], cursor: Int? = nil) {
    typedLength = nil
    editline_truncate(line, 0)
    el_winsertstr(line, wide(new))
    if let cursor { el_cursor(line, Int32(cursor - new.count)) }
  }
}
