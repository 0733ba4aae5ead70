import CEditline
import Platform

/// The request for the selected candidate's preview.
struct PreviewRequest {
  let id: Int
  let task: Task<Void, Never>
}

extension EditLoop {
  /// Returns true if the completion menu has used the key.
  func passToMenu(_ key: Key) -> Bool {
    guard let menu else { return false }
    if decoder.isInSequence {  // The key continues a multi-key sequence, which libedit handles.
      closeMenu()
      return false
    }
    switch key {
    case .scalar(.escape) where isEscapeForLibedit:
      closeMenu()
      return false
    case .scalar(.escape), .scalar(.control("G")):
      decoder.endSequence()
      lineState = menu.word.line
      closeMenu()
    case .scalar("\r"), .scalar("\n"):
      guard let selected = menu.selected else { return false }
      accept(selected, for: menu.word)
    default:
      guard !menu.candidates.isEmpty, let movement = movement(for: key) else { return false }
      if menu.selection == nil { undoStack.keep(before: "\t") { lineState } }  // Undone like a Tab.
      moveSelection(movement)
    }
    prepareForKey()
    return true
  }

  /// True if libedit gets Escape: in vi mode if nothing is selected, in emacs mode if a key follows at once (Alt-KEY).
  private var isEscapeForLibedit: Bool {
    editline_uses_vi(line) != 0 ? menu?.selection == nil : decoder.hasPendingInput
  }

  private func movement(for key: Key) -> CompletionMenu.Movement? {
    let hasSelection = menu?.selection != nil
    return switch key {
    case .down, .scalar(.control("N")): .next
    case .up, .scalar(.control("P")), .backTab: .previous
    case .pageUp: .pageUp
    case .pageDown: .pageDown
    case .scalar("\t") where hasSelection: .next
    case .left where hasSelection: .left
    case .right where hasSelection: .right
    default: nil
    }
  }

  func moveSelection(_ movement: CompletionMenu.Movement) {
    previewRequest.take()?.task.cancel()
    let size = menuSize(below: content())
    menu?.move(movement, in: size)
    if let menu { insert(completed: menu.shownWord, for: menu.word) }
  }

  func accept(_ candidate: Completion.Candidate, for word: CompletedWord) {
    let space = candidate.isWhole && word.endsLine ? " " : ""
    insert(completed: word.replaced(with: candidate.insertion + space), for: word)
    closeMenu()
  }

  func insert(completed word: CompletedWord, for typed: CompletedWord) {
    lineState = word.line
    typedLength = lineLength
    let isDirectory = word.text.hasSuffix("/") && word.text != typed.text
    // A slash typed after a completed slash is ignored, except after `http:/`, which needs a second one.
    isAfterCompletedSlash = isDirectory && !word.text.hasSuffix(":/")
    quoteLeftOpen = (isDirectory && word.endsLine) ? menu?.completion.openQuote : nil
  }

  /// Narrows or closes the menu if libedit has changed the line.
  func narrowMenu() {
    if historySearch != nil || pendingViSearch != nil { closeMenu() }
    guard let old = menu, old.shownWord.line != lineState else { return }
    closeMenu()
    menu = old.narrowed(to: lineState)
  }

  func closeMenu() {
    menu = nil
    completionSearch.take()?.task.cancel()
    previewRequest.take()?.task.cancel()
  }

  /// Requests the candidates and the preview that the menu lacks, without waiting for them.
  func fetchForMenu() {
    guard let menu else { return }
    if menu.isStale, completionSearch == nil { startCompletionSearch(in: menu.word.line, mayInsert: false) }
    guard previewRequest == nil, let preview = menu.selected?.preview else { return }
    lastTaskID += 1
    let task = Task.detached { [id = lastTaskID, mailbox] in mailbox.post(.previewed(id, await preview())) }
    previewRequest = PreviewRequest(id: lastTaskID, task: task)
  }

  /// The room for the menu: at most half of the screen or 6 rows, whichever is more, to keep earlier output visible.
  func menuSize(below content: Layout.Content) -> CompletionMenu.Size {
    let freeRows = screen.rows - Layout(content, columns: screen.columns).rows.count
    let limit = max(screen.rows / 2, 6)
    return CompletionMenu.Size(columns: screen.columns, rows: max(min(freeRows, limit), 1))
  }
}
