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

  /// The newest entry that starts with `prefix`, is longer, and satisfies the condition.
  func entry(beginningWith prefix: String, where isWanted: (String) -> Bool = { _ in true }) -> String? {
    entries.last { $0.utf8.count > prefix.utf8.count && $0.utf8.starts(with: prefix.utf8) && isWanted($0) }
  }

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
