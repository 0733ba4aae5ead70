import CEditline

/// The history entries: in memory for libedit's commands and suggestions, and in a file shared with other sessions.
///
/// The file is read only once, so that Up doesn't recall what was just typed in another window for another cluster.
final class History {
  let editlineHistory: OpaquePointer
  private var file: HistoryFile?
  private var isLoaded = false
  private(set) var entries: [String] = []
  private let limit: Int
  /// The results of the condition of ``entry(beginningWith:where:)``, by the index of the entry.
  private var verdicts: [Int: Bool] = [:]

  init(file: HistoryFile?, limit: Int) {
    editlineHistory = history_winit()
    self.file = file
    self.limit = max(limit, 1)
    editline_history_set_size(editlineHistory, Int32(clamping: self.limit))
  }

  deinit { history_wend(editlineHistory) }

  /// Loads the entries of earlier sessions. Further calls do nothing.
  func load() throws(HistoryFile.Failure) {
    guard !isLoaded else { return }
    isLoaded = true
    try file?.read().suffix(limit).forEach(remember)
  }

  /// Adds an entry unless it is blank, begins with a space, or is equal to the last one.
  func enter(_ entry: String, isSaved: Bool = true) throws(HistoryFile.Failure) {
    guard entry.contains(where: { !$0.isWhitespace }), entry.first != " ", entry != entries.last else { return }
    remember(entry)
    if isSaved { try file?.append(entry) }
  }

  /// The newest entry that starts with `prefix`, is longer, and satisfies the condition. The condition is slow for a
  /// large entry, so it is evaluated only once for each until ``forgetVerdicts()``.
  func entry(beginningWith prefix: String, where isWanted: (String) -> Bool = { _ in true }) -> String? {
    for index in entries.indices.reversed() {
      let entry = entries[index]
      guard entry.utf8.count > prefix.utf8.count, entry.utf8.starts(with: prefix.utf8) else { continue }
      if verdicts[index] == nil { verdicts[index] = isWanted(entry) }
      if verdicts[index] == true { return entry }
    }
    return nil
  }

  func forgetVerdicts() { verdicts = [:] }

  /// Stops using the history file after a failure, and returns the message to show to the user.
  func abandonFile(after failure: HistoryFile.Failure) -> String {
    file = nil
    return "This session's history is not saved: \(failure.message)\n"
  }

  private func remember(_ entry: String) {
    guard entry != entries.last else { return }
    entries.append(entry)
    if entries.count >= 2 * limit { entries.removeFirst(entries.count - limit) }  // Trims in batches.
    editline_history_enter(editlineHistory, wide(entry))
  }
}

extension LineEditor {
  /// The entries of a history file, oldest first; none if it doesn't exist.
  public static func entries(inHistory path: String) throws(Failure) -> [String] {
    var file = HistoryFile(path: path, limit: .max)
    do throws(HistoryFile.Failure) {
      return try file.read()
    } catch {
      throw Failure(message: error.message)
    }
  }
}
