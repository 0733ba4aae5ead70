import CEditline
import Platform

// The return values that libedit expects from a command.
private let refresh = UInt8(CC_REFRESH)
private let endLine = UInt8(CC_NEWLINE)
private let unchanged = UInt8(CC_NORM)

extension EditLoop {
  /// Registers etch's commands with libedit. They are C callbacks, so each finds its `EditLoop` through `line`.
  func addFunctions() {
    add("etch-return", "Run the command, or insert a newline if it is incomplete") { line, _ in
      EditLoop.of(line!).enter()
    }
    add("etch-complete", "Complete the word before the cursor") { line, _ in EditLoop.of(line!).complete() }
    add("etch-clear-screen", "Clear the screen") { line, _ in EditLoop.of(line!).clearScreen() }
    add("etch-accept-suggestion", "Accept the suggestion") { line, _ in
      EditLoop.of(line!).acceptSuggestion()
    }
    add("etch-next-char", "Move right one character") { line, _ in EditLoop.of(line!).move { _, _ in 1 } }
    add("etch-line-start", "Move to the start of the current line") { line, _ in
      EditLoop.of(line!).move { text, cursor in
        guard let newline = text[..<cursor].lastIndex(of: "\n") else { return -cursor }
        return newline + 1 - cursor
      }
    }
    add("etch-line-end", "Move to the end of the current line") { line, _ in
      EditLoop.of(line!).move { text, cursor in (text[cursor...].firstIndex(of: "\n") ?? text.count) - cursor }
    }
    add("etch-next-word", "Move right one word, or accept one word of the suggestion") { line, _ in
      EditLoop.of(line!).nextWord()
    }
    add("etch-insert-paste", "Insert what was pasted") { line, _ in EditLoop.of(line!).insertPaste() }
    add("etch-prev-history", "Show the previous entry that contains what is before the cursor") { line, _ in
      EditLoop.of(line!).showHistory(by: -1)
    }
    add("etch-next-history", "Show the next entry that contains what was before the cursor") { line, _ in
      EditLoop.of(line!).showHistory(by: 1)
    }
    add("etch-search-prev", "Search the history backward") { line, _ in EditLoop.of(line!).searchHistory(backward: true)
    }
    add("etch-search-next", "Search the history forward") { line, _ in EditLoop.of(line!).searchHistory(backward: false)
    }
    add("etch-vi-search-prev", "Search the history backward for a pattern") { line, _ in
      EditLoop.of(line!).beginViSearch(backward: true)
    }
    add("etch-vi-search-next", "Search the history forward for a pattern") { line, _ in
      EditLoop.of(line!).beginViSearch(backward: false)
    }
    add("etch-vi-repeat-search-next", "Repeat the search") { line, _ in
      EditLoop.of(line!).repeatViSearch(reversed: false)
    }
    add("etch-vi-repeat-search-prev", "Repeat the search in the opposite direction") { line, _ in
      EditLoop.of(line!).repeatViSearch(reversed: true)
    }
    add("etch-vi-redo", "Repeat the last change") { line, _ in EditLoop.of(line!).repeatChange() }
    add("etch-last-word", "Insert the last argument of the previous command") { line, _ in
      EditLoop.of(line!).insertLastWord()
    }
    add("etch-last-character", "Move to the last character") { line, _ in EditLoop.of(line!).moveToLastCharacter() }
    add("etch-undo", "Undo the last change") { line, _ in EditLoop.of(line!).undo() }
    add("etch-edit-line", "Edit the line in an external editor") { line, _ in EditLoop.of(line!).openInEditor() }
    add("etch-suspend", "Suspend the program") { line, _ in EditLoop.of(line!).suspend() }
  }

  private func add(_ name: String, _ help: String, _ function: editline_function) {
    editline_add_function(line, keep(wide(name)), keep(wide(help)), function)
  }

  /// Copies a text into `commandTexts`, because libedit keeps the pointers to a command's name and help.
  private func keep(_ text: [wchar_t]) -> UnsafePointer<wchar_t> {
    let kept = UnsafeMutableBufferPointer<wchar_t>.allocate(capacity: text.count)
    _ = kept.initialize(from: text)
    commandTexts.append(kept)
    return UnsafePointer(kept.baseAddress!)
  }

  /// The character to pass to libedit for a key: the key itself, or its ``KeyBinding``. Nil if the key is ignored.
  func character(for key: Key) -> wchar_t? {
    let binding: KeyBinding
    switch key {
    case .scalar(.control("Z")): binding = .suspend
    case .scalar(let scalar) where decoder.isInSequence && scalar.isASCII: return wchar_t(scalar.value)
    case .scalar(.control("E")) where suggestedRest != nil, .end where suggestedRest != nil,
      .scalar(.control("F")) where suggestedRest != nil, .right where suggestedRest != nil:
      binding = .acceptSuggestion
    case .scalar(let scalar):
      // Drop the C1 control codes, because they are reserved for `KeyBinding`.
      return (0x80..<0xa0).contains(scalar.value) ? nil : wchar_t(scalar.value)
    case .paste(let text):
      pasted = text
      binding = .insertPaste
    case .up:
      let (line, cursor) = lineAndCursor()
      binding = line[..<cursor].contains("\n") ? .previousLine : .previousHistory
    case .down:
      let (line, cursor) = lineAndCursor()
      binding = line[cursor...].contains("\n") ? .nextLine : .nextHistory
    case .backTab: return nil
    default: binding = KeyBinding(key)!
    }
    return wchar_t(binding.rawValue)
  }

  private func enter() -> UInt8 {
    let (text, cursor) = lineAndCursor()
    if configuration.isIncomplete(String(String.UnicodeScalarView(text))) {
      el_winsertstr(line, wide("\n"))
      return refresh
    }
    // Ignore an Enter replayed by vi's repeat command (`.`), because it was typed for an earlier line.
    if isRepeatingChange { return unchanged }
    el_cursor(line, Int32(text.count - cursor))
    el_winsertstr(line, wide("\n"))
    return endLine
  }

  private func clearScreen() -> UInt8 {
    painter.forget()
    SystemCalls.write(ANSI.clearScreen, to: output)
    return refresh
  }

  private func move(_ distance: (_ text: [Unicode.Scalar], _ cursor: Int) -> Int) -> UInt8 {
    let (text, cursor) = lineAndCursor()
    el_cursor(line, Int32(distance(text, cursor)))
    return refresh
  }

  /// The text that is suggested after the line; nil if the line has changed since or the cursor is not at its end.
  private var suggestedRest: String? {
    guard let suggestion else { return nil }
    let (text, cursor) = lineAndCursor()
    return cursor == text.count && suggestion.line == text ? suggestion.rest : nil
  }

  private func acceptSuggestion() -> UInt8 {
    if let suggestedRest { el_winsertstr(line, wide(suggestedRest)) }
    return refresh
  }

  private func nextWord() -> UInt8 {
    if let suggestedRest {
      let rest = Array(suggestedRest.unicodeScalars)
      el_winsertstr(line, wide(rest[..<Self.endOfWord(in: rest, from: 0)]))
      typedLength = lineLength
      return refresh
    }
    return move { text, cursor in Self.endOfWord(in: text, from: cursor) - cursor }
  }

  /// The end of the next word. Words are the same as libedit's.
  private static func endOfWord(in text: [Unicode.Scalar], from start: Int) -> Int {
    func isInWord(_ scalar: Unicode.Scalar) -> Bool {
      scalar.properties.isAlphabetic || scalar.properties.numericType != nil
        || "*?_-.[]~=".unicodeScalars.contains(scalar)
    }
    guard let begin = text[start...].firstIndex(where: isInWord) else { return text.count }
    return text[begin...].firstIndex { !isInWord($0) } ?? text.count
  }

  private func insertPaste() -> UInt8 {
    insert(pasted: pasted)
    pasted = ""
    typedLength = lineLength
    return refresh
  }

  /// Inserts text without running it, so that the user can check it first. Control characters other than tabs and
  /// newlines are removed, because they must not have any effect.
  func insert(pasted text: String) {
    var text = text
    if text.unicodeScalars.contains("\r") {  // Converts CRLF, and then any lone CR, to LF.
      let lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
        .map { $0.last == "\r" ? $0.dropLast() : $0 }
      text = String(String.UnicodeScalarView(lines.joined(separator: "\n".unicodeScalars)))
      text = String(String.UnicodeScalarView(text.unicodeScalars.map { $0 == "\r" ? "\n" : $0 }))
    }
    while text.unicodeScalars.last == "\n" { text.unicodeScalars.removeLast() }
    let shown = text.unicodeScalars.filter { $0.columnCount != nil || $0 == "\n" || $0 == "\t" || $0.value >= 0xa0 }
    el_winsertstr(line, wide(String(String.UnicodeScalarView(shown))))
  }

  /// Ends the line, so that the caller can open it in another program.
  private func openInEditor() -> UInt8 {
    guard prompt().isForCommand else { return unchanged }
    ending = .editor(lineAndCursor().line)
    return endLine
  }

  private func suspend() -> UInt8 {
    SystemCalls.write(painter.leave() + ANSI.disableBracketedPaste, to: output)
    editline_set_edit_mode(line, 0)
    kill(0, SIGTSTP)
    // Give the signal time to stop the process, as another thread may receive it. Don't wait for SIGCONT, because
    // SIGTSTP has no effect if no shell controls the process group.
    var pause = timespec(tv_sec: 0, tv_nsec: 50_000_000)
    nanosleep(&pause, nil)
    waitForForeground()
    editline_set_edit_mode(line, 1)
    SystemCalls.write(ANSI.enableBracketedPaste, to: output)
    updateScreenSize()
    return refresh
  }
}
