import Platform
import CEditline

extension EditLoop {
  func keepForUndo(before character: wchar_t) {
    guard let key = Unicode.Scalar(UInt32(bitPattern: character)) else { return }
    undoStack.keep(before: key, isInSequence: decoder.isInSequence) {
      let (text, cursor) = lineAndCursor()
      return Self.isQuestion(text) ? nil : .init(text: text, cursor: cursor)
    }
  }

  func undo() -> UInt8 {
    if let earlier = undoStack.undo(lineAndCursor().line) {
      replaceLine(with: earlier.text, cursor: earlier.cursor)
    }
    return UInt8(CC_REFRESH)
  }

  /// - Parameter cursor: the end if nil.
  func replaceLine(with new: [Unicode.Scalar], cursor: Int? = nil) {
    let (old, oldCursor) = lineAndCursor()
    el_cursor(line, Int32(old.count - oldCursor))
    el_deletestr(line, Int32(old.count))
    el_winsertstr(line, wide(new))
    if let cursor { el_cursor(line, Int32(cursor - new.count)) }
  }
}
