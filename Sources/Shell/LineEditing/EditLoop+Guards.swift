import CEditline

/// Keeps libedit away from the states in which its commands access memory outside their buffers.
extension EditLoop {
  /// Repairs libedit's cursor and buffer. Call it before each key, and after changing the line outside of a command.
  func prepareForKey() {
    // Move the cursor back into the buffer. In vi mode, `ed-move-to-end` on an empty line leaves it before the start.
    let info = el_wline(line)!.pointee
    if info.cursor < info.buffer { el_cursor(line, Int32(info.buffer - info.cursor)) }
    reserveCapacity(forLength: info.lastchar - info.buffer)
    editline_shrink_screen(line)
    // In vi's command mode, this also keeps the cursor on a character.
    editline_refresh(line)
  }

  /// Keeps libedit's buffer at least twice as large as the line. Deleting n characters reads n characters beyond the
  /// end of the line, and `em-copy-prev-word` writes to the freed buffer if it has to enlarge it.
  private func reserveCapacity(forLength length: Int) {
    guard reservedCapacity < 2 * length else { return }
    reservedCapacity = 3 * length
    let cursor = el_cursor(line, 0)  // `el_cursor` moves by an offset, and returns the new position.
    el_cursor(line, Int32(length) - cursor)
    // Append filler and remove it again, because libedit enlarges its buffer only to insert text, and never shrinks it.
    el_winsertstr(line, Array(repeating: wchar_t(UInt8(ascii: "x")), count: reservedCapacity - length) + [0])
    editline_truncate(line, length)
    el_cursor(line, cursor - Int32(length))
  }

  /// vi's `$`. It does nothing on an empty line, where libedit would move the cursor before the start.
  /// ``prepareForKey()`` can't always repair that, because it isn't called between the commands that vi's `.` replays.
  func moveToLastCharacter() -> UInt8 {
    if lineAndCursor().line.isEmpty { return UInt8(CC_NORM) }
    return forward(to: .lastCharacter)
  }

  /// vi's `.`. It must not nest, because libedit may replay typed text as commands, and a dot there would loop forever.
  func repeatChange() -> UInt8 {
    if isRepeatingChange { return UInt8(CC_ERROR) }
    isRepeatingChange = true
    return forward(to: .repeatChange)
  }

  /// Runs one of libedit's commands next, with the pending count and vi operator.
  private func forward(to binding: KeyBinding) -> UInt8 {
    el_wpush(line, [wchar_t(binding.rawValue), 0])
    return UInt8(CC_ARGHACK)  // Tells libedit not to reset the count and the operator.
  }
}
