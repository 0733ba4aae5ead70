import Essentials

/// The end of a member's log, which may cover several runs.
struct MemberLog: Sendable {
  private struct Entry: Decodable {
    var level: String
    var msg: String
    var error: String?
  }

  /// The beginnings of the fatal messages that don't come from etcd's logger.
  private static let fatalPrefixes = [
    "panic: ", "fatal error: ", "unexpected fault address", "flag provided but not defined", "invalid value ",
    "invalid boolean value ", "exec ",
  ]
  /// etcd exits after logging this as a mere warning.
  static let removal = "the member has been permanently removed"
  private static let shutdown = "received signal; shutting down"
  /// Problems before one of these lines belong to an earlier run.
  private static let recoveryMarkers = ["ready to serve client requests", shutdown]

  /// One of these is among the first lines of each run.
  private static let startMarkers = ["Running: ", "etcd Version: ", "flag provided but", "invalid value "]

  private let lines: [Substring]

  init(_ text: String) {
    // A container runtime begins each line with `TIME STREAM TAG`.
    lines = text.split(whereSeparator: \.isNewline).map { line in
      let fields = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false)
      return fields.count == 4 && ["stderr", "stdout"].contains(fields[1]) ? fields[3] : line
    }
  }

  /// The message with which the member last exited; nil if it has worked, or was told to stop, since.
  var fatalMessage: String? {
    var messages: [String] = []
    for line in recentLines.reversed() {
      if let message = Self.fatalMessage(in: line) { messages.append(message) }
      if !messages.isEmpty, Self.isStart(line) { break }
    }
    // The later messages of a run are only effects of the first.
    return messages.last
  }

  /// The last warning that names an error, such as a peer that can't be reached.
  var lastError: String? {
    // A member loses its peers as it shuts down.
    if recentLines.first?.contains(Self.shutdown) == true, !recentLines.contains(where: Self.isStart) { return nil }
    return recentLines.reversed().lazy.compactMap { LoggedWarning(line: String($0)) }.first {
      $0.error != nil && !$0.isRejectedConnection && $0.error?.contains("etcdserver: request") == false
    }.map { Self.text($0.message, $0.error) }
  }

  func warnings(since start: Date) -> [LoggedWarning] {
    lines.compactMap { LoggedWarning(line: String($0)) }.filter { $0.time >= start }
  }

  private var recentLines: ArraySlice<Substring> {
    let start = lines.lastIndex { line in Self.recoveryMarkers.contains { line.contains($0) } }
    return lines[(start ?? 0)...]
  }

  private static func isStart(_ line: Substring) -> Bool { startMarkers.contains { line.contains($0) } }

  private static func fatalMessage(in line: Substring) -> String? {
    if fatalPrefixes.contains(where: line.hasPrefix) { return String(line) }
    if line.hasPrefix("{"), let entry = try? JSONDecoder().decode(Entry.self, from: Data(line.utf8)) {
      // etcd exits after any warning that its flags are wrong.
      let isFatal = ["fatal", "panic"].contains(entry.level) || entry.msg == "failed to verify flags"
      guard isFatal || line.contains(removal) else { return nil }
      // etcd gives this message to every error during startup, whether or not it uses discovery.
      return entry.msg == "discovery failed" ? entry.error : text(entry.msg, entry.error)
    }
    // etcd 3.4: `DATE TIME LEVEL | TEXT`
    let words = line.split(separator: " ", maxSplits: 4)
    guard words.count == 5, words[3] == "|", words[2] == "C" || line.contains(removal) else { return nil }
    return String(words[4])
  }

  private static func text(_ message: String, _ error: String?) -> String {
    [message, error].compactMap(\.self).joined(separator: ": ")
  }
}
