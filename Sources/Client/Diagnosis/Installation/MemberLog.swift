import Essentials

/// The end of a member's log, which may cover several runs.
struct MemberLog: Sendable {
  static let linesMax = 2000
  private static let quotedLinesMax = 4
  /// The beginnings of the messages after which etcd exits, although it doesn't log them as fatal.
  private static let fatalPrefixes = [
    "panic: ", "fatal error: ", "unexpected fault address", "flag provided but not defined", "invalid value ",
    "invalid boolean value ", "exec ", "failed to verify flags", "error verifying flags",
  ]
  /// etcd exits after logging this as a mere warning.
  static let removal = "the member has been permanently removed"
  private static let shutdownMessages = [
    "received signal; shutting down", "received terminated signal, shutting down...",
    "received interrupt signal, shutting down...",
  ]
  private static let readyMessage = "ready to serve client requests"
  /// One of these is among the first lines of each run.
  private static let startPrefixes = ["Running: ", "etcd Version: ", "flag provided but", "invalid value "]
  /// The errors with which etcd rejects damaged or incomplete data.
  private static let damagePrefixes = [
    "crc mismatch", "max entry size limit exceeded", "snapshot not found", "snapshot file doesn't exist",
    "failed to get all reachable pages", "Page expected to be", "invalid freelist page", "invalid page type",
    "invalid database", "checksum error", "file size too small", "unexpected fault address", "tocommit(",
    "failed to read WAL, cannot be repaired", "read wal error (",
  ]

  private let entries: [LogEntry]

  init(_ text: String) {
    let lines = text.utf8.split(separator: UInt8(ascii: "\n")).suffix(Self.linesMax)
    entries = lines.map { LogEntry(String(decoding: $0, as: UTF8.self)) }
  }

  /// The message with which the member last exited; nil if it has worked, or was told to stop, since.
  var fatalMessage: String? {
    var messages: [String] = []
    for entry in entries.reversed() {
      if entry.message == Self.readyMessage || Self.isShutdown(entry) { break }
      if Self.isFatal(entry) { messages.append(entry.text) }
      if !messages.isEmpty, Self.isStart(entry) { break }
    }
    // The later messages of a run are only effects of the first.
    return messages.last
  }

  /// Go joins the errors that caused a failure with colons. Matching each from its start keeps names and paths out.
  var showsDamagedData: Bool {
    guard let fatalMessage else { return false }
    if fatalMessage.wholeMatch(of: /member [0-9a-f]+ has already been bootstrapped/) != nil { return true }
    return fatalMessage.split(separator: ": ").contains { error in Self.damagePrefixes.contains { error.hasPrefix($0) }
    }
  }

  /// The message about the signal that ended the last run; nil if there was none.
  var shutdownMessage: String? {
    let lastRun = entries.reversed().prefix { !Self.isStart($0) && $0.message != Self.readyMessage }
    return lastRun.first(where: Self.isShutdown)?.text
  }

  func shutdownCount(since start: Date) -> Int {
    entries.count { Self.isShutdown($0) && ($0.time ?? .distantPast) >= start }
  }

  /// The last lines, without the repetitions with which a member retries its peers.
  var lastLines: [String] {
    var lines: [String] = []
    for entry in entries.reversed() where lines.count < Self.quotedLinesMax {
      if !lines.contains(entry.text), LoggedWarning(entry)?.isRejectedConnection != true { lines.append(entry.text) }
    }
    return lines.reversed()
  }

  func warnings(since start: Date) -> [LoggedWarning] {
    entries.compactMap { LoggedWarning($0) }.filter { $0.time >= start }
  }

  private static func isStart(_ entry: LogEntry) -> Bool { startPrefixes.contains(where: entry.message.hasPrefix) }

  private static func isShutdown(_ entry: LogEntry) -> Bool { shutdownMessages.contains(entry.message) }

  private static func isFatal(_ entry: LogEntry) -> Bool {
    entry.level == .fatal || fatalPrefixes.contains(where: entry.message.hasPrefix)
      || (entry.error ?? entry.message).hasPrefix(removal)
  }
}
