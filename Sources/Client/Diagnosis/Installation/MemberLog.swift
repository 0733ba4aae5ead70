import Essentials
import GoText

/// The end of a member's log. It may cover several attempts to run the member, of which the latest shows its state.
struct MemberLog: Sendable {
  static let linesMax = 2000
  private static let quotedLinesMax = 4
  private static let excerptEndLength = 120
  /// The beginnings of the messages after which etcd exits, although it doesn't log them as fatal.
  private static let fatalPrefixes = [
    "panic: ", "fatal error: ", "unexpected fault address", "flag provided but not defined", "invalid value ",
    "invalid boolean value ", "exec ", "failed to verify flags", "error verifying flags",
  ]
  /// The message of a removed member. etcd logs it as a warning, but then exits.
  static let removal = "the member has been permanently removed"
  private static let shutdownMessages = [
    "received signal; shutting down", "received terminated signal, shutting down...",
    "received interrupt signal, shutting down...",
  ]
  private static let readyMessage = "ready to serve client requests"
  /// The seconds that a new attempt may need to reach the failure that ended the previous attempt.
  private static let startupTime = 2.0
  /// The seconds after which a warning that has not recurred counts as resolved. etcd retries a peer every 5 seconds.
  private static let retryInterval = 7.0
  /// The beginnings of the messages that mark the start of an attempt.
  private static let startPrefixes = ["Running: ", "etcd Version: ", "flag provided but", "invalid value "]
  /// The errors with which etcd rejects damaged or incomplete data.
  private static let damagePrefixes = [
    "crc mismatch", "max entry size limit exceeded", "snapshot not found", "snapshot file doesn't exist",
    "failed to get all reachable pages", "Page expected to be", "invalid freelist page", "invalid page type",
    "invalid database", "checksum error", "file size too small", "unexpected fault address",
    "failed to read WAL, cannot be repaired", "read wal error (",
  ]
  /// The errors of a member that lacks entries that the leader expects it to have, as after a start without data.
  private static let lostEntryPrefixes = ["tocommit(", "entries are missing from this member's Raft log"]

  private let entries: [LogEntry]
  private let time: Date
  private let latestAttempt: ArraySlice<LogEntry>

  init(_ text: String, at now: Date = .now) {
    let lines = text.utf8.split(separator: UInt8(ascii: "\n")).suffix(Self.linesMax)
    entries = lines.map { LogEntry(String(decoding: $0, as: UTF8.self)) }
    time = now
    let latest = Self.lastAttempt(in: entries[...])
    let previous = Self.lastAttempt(in: entries[..<latest.startIndex])
    let hasOutcome = latest.contains { Self.isFailure($0) || Self.isShutdown($0) || $0.message == Self.readyMessage }
    let hasJustFailed = previous.contains { Self.isFailure($0) && ($0.time ?? .distantPast) > now - Self.startupTime }
    // In a crash loop, the newest attempt may not have failed yet, so use the previous one.
    latestAttempt = hasJustFailed && !hasOutcome ? previous : latest
  }

  private static func lastAttempt(in entries: ArraySlice<LogEntry>) -> ArraySlice<LogEntry> {
    if let id = entries.last(where: { $0.attemptID != nil })?.attemptID { return entries.drop { $0.attemptID != id } }
    return entries[(entries.lastIndex(where: isStart) ?? entries.startIndex)...]
  }

  /// The first fatal entry of the latest attempt. Entries after a shutdown signal are ignored, as mere effects of it.
  var fatalEntry: LogEntry? { latestAttempt.prefix { !Self.isShutdown($0) }.first(where: Self.isFatal) }

  /// The message about the signal that stopped the member.
  var shutdownMessage: String? { latestAttempt.last(where: Self.isShutdown)?.text }

  /// What systemd has found wrong, such as a program that it can't run, or one that was killed. Lines after the
  /// first two only repeat that the unit has failed.
  var systemdMessages: [String] {
    latestAttempt.filter { $0.isFromSystemd && $0.level != .info }.prefix(2).map(\.text)
  }

  var showsDamagedData: Bool { hasFatalError(startingWith: Self.damagePrefixes) }

  var showsLostEntries: Bool { hasFatalError(startingWith: Self.lostEntryPrefixes) }

  /// True if the member has not begun to serve, and one of its own peers has a different cluster ID. A mismatch in a
  /// request that the member has received doesn't count, because any machine may have sent it.
  var showsClusterIDMismatch: Bool {
    !latestAttempt.contains { $0.message == Self.readyMessage }
      && latestAttempt.contains {
        $0.message.hasPrefix("request sent was ignored") && $0.message.contains("cluster ID mismatch")
      }
  }

  /// True if the fatal error, or an error that it wraps, starts with one of the prefixes. Go wraps errors with colons
  /// or parentheses. Matching only the start of each error avoids false matches in names and paths.
  private func hasFatalError(startingWith prefixes: [String]) -> Bool {
    guard let message = fatalEntry?.text else { return false }
    let errors = message.split(separator: ": ") + message.split(separator: " (")
    return errors.contains { error in prefixes.contains { error.hasPrefix($0) } }
  }

  /// The warning that the member repeats most often, or did until it failed.
  var frequentWarning: (text: String, count: Int)? {
    let end = latestAttempt.first { Self.isFailure($0) || Self.isShutdown($0) }?.time ?? time
    let warnings = latestAttempt.filter { entry in
      guard let warning = LoggedWarning(entry) else { return false }
      return warning.time >= end - Limits.recentLog && !warning.isFromPortCheck
    }
    // Ignore hex digits when grouping, because repetitions differ in their ports, IDs and times.
    let byPattern = Dictionary(grouping: warnings) { entry in entry.text.filter { !$0.isHexDigit } }
    let groups = byPattern.sorted { $0.key < $1.key }.map(\.value)
    let recurring = groups.filter { group in
      let lastTime = group.last?.time ?? end
      return Double(group.count) >= Limits.repeatedEvents && lastTime >= end - Self.retryInterval
    }
    // Prefer warnings with an error. The others, such as those about slow requests, are usually effects.
    let likelyCauses = recurring.preferring { $0[0].error != nil }
    guard let largestGroup = likelyCauses.max(of: \.count), let last = largestGroup.last else { return nil }
    return (last.text, largestGroup.count)
  }

  func shutdownCount(since start: Date) -> Int {
    entries.count { Self.isShutdown($0) && ($0.time ?? .distantPast) >= start }
  }

  /// The first sign of failure in each attempt before the latest, oldest first. An orderly stop is no failure.
  func earlierFailures(since start: Date) -> [LogEntry] {
    var failures: [LogEntry] = []
    var attempt = Self.lastAttempt(in: entries[...])
    while attempt.startIndex > 0 {
      attempt = Self.lastAttempt(in: entries[..<attempt.startIndex])
      guard !attempt.contains(where: Self.isShutdown), let failure = attempt.first(where: Self.isFailure) else {
        continue
      }
      if let time = failure.time ?? attempt.compactMap(\.time).last, time >= start { failures.append(failure) }
    }
    return failures.reversed()
  }

  /// Shortens a long message by cutting out its middle. The end is kept because Go's errors end with their cause.
  static func excerpt(_ message: String) -> String {
    let text = message.filter { $0.unicodeScalars.allSatisfy(\.isPrintable) }
    if text.count <= 2 * excerptEndLength { return text }
    return "\(text.prefix(excerptEndLength)) ... \(text.suffix(excerptEndLength))"
  }

  /// The last lines, without the repetitions with which a member retries its peers.
  var lastLines: [String] {
    var lines: [String] = []
    for entry in latestAttempt.reversed() where lines.count < Self.quotedLinesMax {
      if !lines.contains(entry.text), LoggedWarning(entry)?.isFromPortCheck != true { lines.append(entry.text) }
    }
    return lines.reversed()
  }

  func warnings(since start: Date) -> [LoggedWarning] {
    entries.compactMap { LoggedWarning($0) }.filter { $0.time >= start }
  }

  private static func isStart(_ entry: LogEntry) -> Bool { startPrefixes.contains(where: entry.message.hasPrefix) }

  private static func isShutdown(_ entry: LogEntry) -> Bool { shutdownMessages.contains(entry.message) }

  private static func isFailure(_ entry: LogEntry) -> Bool {
    isFatal(entry) || (entry.isFromSystemd && entry.level != .info)
  }

  private static func isFatal(_ entry: LogEntry) -> Bool {
    entry.level == .fatal || fatalPrefixes.contains(where: entry.message.hasPrefix)
      || (entry.error ?? entry.message).hasPrefix(removal)
  }
}
