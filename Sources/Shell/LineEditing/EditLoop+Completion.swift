import CEditline
import Platform

/// The search that Tab has started. It goes on until its result is whole or another key is pressed.
struct CompletionSearch {
  let task: Task<Void, Never>
  /// The newest result, until it is shown.
  var arrived: Completion?
}

extension EditLoop {
  /// Waits for the completer's first result. Keys typed meanwhile are kept, and Ctrl-C cancels the search.
  func complete() -> UInt8 {
    let (text, cursor) = lineAndCursor()
    if listing?.line == text, listing?.cursor == cursor, listing?.note == nil {
      listing?.turnPage()
      return UInt8(CC_NORM)
    }
    search(String(String.UnicodeScalarView(text)), String(String.UnicodeScalarView(text[..<cursor])).utf8.count)
    while completionSearch?.arrived == nil && !isCancelled && !decoder.holdsInterrupt {
      guard waitForInput() else { break }
    }
    if let found = completionSearch?.arrived.take() { apply(found) }
    return UInt8(CC_REFRESH)
  }

  /// Uses a result that has arrived since the last key, which was Tab.
  func takeLateCompletion() {
    guard let found = completionSearch?.arrived.take() else { return }
    apply(found)
    prepareForKey()
  }

  func endCompletionSearch() {
    guard let search = completionSearch.take() else { return }
    search.task.cancel()
    if listing?.note == Self.searching { listing = nil }
  }

  private static let searching = "searching…"

  private func search(_ text: String, _ cursor: Int) {
    endCompletionSearch()
    lastSearchID += 1
    let task = Task.detached { [id = lastSearchID, completer = configuration.completer, mailbox] in
      while !Task.isCancelled {
        let found = await completer(text, cursor)
        mailbox.post(.completed(id, found))
        guard found.isPartial else { return }
      }
    }
    completionSearch = CompletionSearch(task: task)
  }

  /// Inserts what all candidates have in common, or else lists them.
  private func apply(_ found: Completion) {
    let (text, cursor) = lineAndCursor()
    let note = found.isPartial ? Self.searching : found.failure
    let list = CandidateListing(candidates: found.candidates, line: text, cursor: cursor, note: note)
    // Candidates that are missing might begin differently.
    guard note == nil else { return listing = list }
    listing = nil
    guard !found.candidates.isEmpty else {
      SystemCalls.write("\u{7}", to: output)
      return
    }
    let isOnly = found.candidates.count == 1
    let current = part(of: text, found.replacing)
    var insertion = found.commonPrefix
    if isOnly && found.candidates[0].isWhole { insertion += " " }
    let grows = isOnly || insertion.unicodeScalars.count > current.count
    if grows && !insertion.unicodeScalars.elementsEqual(current) {
      replace(found.replacing, in: text, cursor: cursor, with: insertion)
    } else if !isOnly {
      listing = list
    }
  }

  private func part(of text: [Unicode.Scalar], _ range: Range<Int>) -> ArraySlice<Unicode.Scalar> {
    text[index(text, atOffset: range.lowerBound)..<index(text, atOffset: range.upperBound)]
  }

  private func replace(_ range: Range<Int>, in text: [Unicode.Scalar], cursor: Int, with insertion: String) {
    let start = index(text, atOffset: range.lowerBound)
    let end = index(text, atOffset: range.upperBound)
    el_cursor(line, Int32(end - cursor))
    el_deletestr(line, Int32(end - start))
    el_winsertstr(line, wide(insertion))
  }

  /// The index of the character at a UTF-8 offset, or the end.
  private func index(_ text: [Unicode.Scalar], atOffset offset: Int) -> Int {
    var seen = 0
    for (index, scalar) in text.enumerated() {
      if seen >= offset { return index }
      seen += UTF8.width(scalar)
    }
    return text.count
  }
}
