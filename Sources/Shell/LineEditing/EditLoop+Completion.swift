import CEditline
import Platform

/// A search for the menu's candidates. It runs until its result is complete, the word changes or the menu closes.
struct CompletionSearch {
  let id: Int
  let task: Task<Void, Never>
  /// The line that the completer was given.
  let line: UndoStack.State
  /// True if the result may be inserted into the line, which is allowed only if Tab has started the search.
  let mayInsert: Bool
  /// The newest result, until it is shown.
  var pendingResult: Completion?
}

extension EditLoop {
  /// How long typed keys are held back while a search runs.
  private static let completionTimeout = Duration.seconds(4)

  /// Tab: inserts the unambiguous text and opens the menu. If the menu was open and nothing is inserted, selects the
  /// next candidate.
  func complete() -> UInt8 {
    // Bring the menu up to date first, because vi's repeat command (`.`) edits the line without narrowing it.
    narrowMenu()
    let wasOpen = menu?.candidates.isEmpty == false
    let needsNewCandidates = !wasOpen || (isNarrowing && menu?.selection == nil)
    if needsNewCandidates {
      awaitCandidates()
      if let menu, menu.completion.isPartial { return UInt8(CC_REFRESH) }
    }
    if !insertUnambiguousText(), wasOpen { moveSelection(.next) }
    return UInt8(CC_REFRESH)
  }

  /// Whether the menu is waiting for candidates because the user has typed since the last Tab.
  private var isNarrowing: Bool {
    guard let menu else { return false }
    return menu.isStale || (menu.completion.isPartial && completionSearch?.mayInsert == false)
  }

  /// Uses a result that has arrived in the background.
  func takeLateCompletion() {
    guard takeCandidates(), completionSearch?.mayInsert == true else { return }
    if insertUnambiguousText() { prepareForKey() }
  }

  func startCompletionSearch(in line: UndoStack.State, mayInsert: Bool) {
    let text = String(String.UnicodeScalarView(line.text))
    let cursor = String(String.UnicodeScalarView(line.text[..<line.cursor])).utf8.count
    lastTaskID += 1
    let task = Task.detached { [id = lastTaskID, completer = configuration.completer, mailbox] in
      while !Task.isCancelled {
        let result = await completer(text, cursor)
        mailbox.post(.completed(id, result))
        guard result.isPartial else { return }
      }
    }
    completionSearch = CompletionSearch(id: lastTaskID, task: task, line: line, mayInsert: mayInsert)
  }

  /// Waits for the search, and shows its progress. Keys typed meanwhile are kept, so that they have the same effect as
  /// after a quick answer. Ctrl-C cancels the search.
  private func awaitCandidates() {
    closeMenu()
    startCompletionSearch(in: lineState, mayInsert: true)
    let deadline = ContinuousClock.now + Self.completionTimeout
    while !isCancelled, !decoder.hasPendingInterrupt, waitForInput() {
      guard let result = completionSearch?.pendingResult else { continue }
      guard takeCandidates() else { return closeMenu() }
      if !result.isPartial { return }
      guard result.isWorthWaitingFor, .now < deadline else { break }
      show()
    }
    // Drop an Enter that was typed ahead, because it would run the line with the word still incomplete.
    decoder.dropPendingLineEnd()
    if menu == nil { closeMenu() }  // No result has arrived, so this only cancels the search.
  }

  /// Puts the search's newest result in the menu. Returns false if there is nothing new to show.
  private func takeCandidates() -> Bool {
    guard let search = completionSearch, let result = completionSearch?.pendingResult.take() else { return false }
    let word = CompletedWord(line: search.line, offsets: result.replacing)
    let newMenu = menu?.updated(with: result) ?? CompletionMenu(result, word: word)
    // Discard a result that is empty, or is for a word that the user has not asked to complete, as after typing `;`.
    let isOtherWord = newMenu.word.range != word.range
    if isOtherWord || (newMenu.candidates.isEmpty && result.footer == nil) {
      if search.mayInsert { SystemCalls.write(ANSI.bell, to: output) }
      // Keep a menu with a selection open, so that an Enter meant for the selection doesn't run the line.
      if newMenu.selection == nil { closeMenu() }
      return false
    }
    menu = newMenu
    return true
  }

  /// Inserts the only candidate, or the common prefix of several. Returns false if there is nothing to insert.
  private func insertUnambiguousText() -> Bool {
    guard let menu, menu.selection == nil, !menu.completion.isPartial else { return false }
    // If the list is incomplete, trust only the completer's `shared` prefix, as missing candidates may begin otherwise.
    let isComplete = menu.completion.footer == nil  // A footer says that candidates are missing.
    guard isComplete || menu.completion.shared != nil else { return false }
    if isComplete, menu.candidates.count == 1 {
      accept(menu.candidates[0], for: menu.word)
      return true
    }
    let prefix = menu.completion.commonPrefix
    // Insert the prefix only if it is longer than the word and keeps every typed character. Inexact matches may not.
    guard menu.word.isShorter(than: prefix), menu.word.abbreviates(prefix) else { return false }
    let word = menu.word.replaced(with: prefix)
    self.menu?.word = word
    insert(completed: word, for: menu.word)
    return true
  }
}
