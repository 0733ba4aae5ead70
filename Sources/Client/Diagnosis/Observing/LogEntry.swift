import Essentials
import Platform

/// One line of a member's log, without the wrapping of the journal or a container runtime.
struct LogEntry: Sendable {
  enum Level { case info, warning, fatal }

  var time: Date?
  var level = Level.info
  /// The text of the message, or the whole line if its format is unknown.
  var message: String
  var error: String?
  /// The address of the other end of a connection, as `HOST:PORT`.
  var remoteAddress: String?
  /// False if the message has its details mixed in, as in etcd 3.4.
  var isStructured = false
  /// The other fields of a fatal message, as `NAME=VALUE`.
  var details: [String] = []
  /// systemd's ID for one attempt to run the unit.
  var attemptID: String?
  /// True for systemd's own lines about the unit.
  var isFromSystemd = false

  /// The fields of etcd's own JSON, of Docker's, and of `journalctl --output=json`.
  private struct Fields: Decodable {
    enum CodingKeys: String, CodingKey {
      case level, error
      case time = "ts"
      case message = "msg"
      case remoteAddress = "remote-addr"
      case dockerLine = "log"
      case journalLine = "MESSAGE"
      case priority = "PRIORITY"
      case microseconds = "__REALTIME_TIMESTAMP"
      case ownAttemptID = "_SYSTEMD_INVOCATION_ID"
      case describedAttemptID = "INVOCATION_ID"
      case describedUnit = "UNIT"
      case unitFile = "CONFIG_FILE"
    }

    private let values: KeyedDecodingContainer<CodingKeys>

    init(from decoder: any Decoder) throws { values = try decoder.container(keyedBy: CodingKeys.self) }

    /// The value of a string field; nil if the field is missing or has another type.
    subscript(key: CodingKeys) -> String? { try? values.decodeIfPresent(String.self, forKey: key) }

    /// The timestamp: ISO 8601 text, or the Unix time that etcd may write before its logger is configured.
    var time: Date? {
      if let text = self[.time] {
        // On macOS 15, a format style either requires or rejects fractional seconds, so try both.
        let precise = try? Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(text)
        return precise ?? (try? Date.ISO8601FormatStyle().parse(text))
      }
      return (try? values.decode(Double.self, forKey: .time)).map(Date.init(timeIntervalSince1970:))
    }
  }

  /// A field of any type, of which only text is kept.
  private struct Detail: Decodable {
    let text: String?
    init(from decoder: any Decoder) { text = try? String(from: decoder) }
  }

  private static let standardFields = ["level", "ts", "msg", "error", "caller", "logger", "stacktrace"]

  private static let levels: [String: Level] = [
    "warn": .warning, "error": .warning, "fatal": .fatal, "panic": .fatal, "W": .warning, "E": .warning, "C": .fatal,
  ]

  init(_ line: String) {
    message = line
    if line.hasPrefix("{"), let fields = try? JSONDecoder().decode(Fields.self, from: Data(line.utf8)) {
      read(fields)
      // Keep the remaining fields only for a fatal message in etcd's own JSON.
      guard level == .fatal, fields[.message] != nil,
        let all = try? JSONDecoder().decode([String: Detail].self, from: Data(line.utf8))
      else { return }
      let otherFields = all.compactMapValues(\.text).filter { !Self.standardFields.contains($0.key) }
      details = otherFields.map { "\($0.key)=\($0.value)" }.sorted()
      return
    }
    let words = line.split(separator: " ", maxSplits: 3, omittingEmptySubsequences: false)
    guard words.count == 4 else { return }
    if ["stderr", "stdout"].contains(words[1]) {
      // Kubernetes: `TIME STREAM TAG LINE`
      self = LogEntry(String(words[3]))
    } else if words[3].hasPrefix("| ") {
      // etcd 3.4: `DATE TIME LEVEL | PACKAGE: TEXT`
      time = Self.localTime("\(words[0]) \(words[1])")
      level = Self.levels[String(words[2])] ?? .info
      message = String(words[3].split(separator: " ", maxSplits: 2).last ?? "")
    }
  }

  private mutating func read(_ fields: Fields) {
    if let line = fields[.dockerLine] {
      self = LogEntry(String(line.prefix { !$0.isNewline }))
    } else if let line = fields[.journalLine] {
      self = LogEntry(line)
      attemptID = fields[.describedAttemptID] ?? fields[.ownAttemptID]
      // Recognize systemd's own lines by `INVOCATION_ID`, or by `UNIT` if the unit has not run since boot.
      let describesUnit = fields[.describedUnit] != nil && fields[.unitFile] == nil  // Not a unit file warning.
      isFromSystemd = fields[.describedAttemptID] != nil || describesUnit
      // Fall back on the journal's time and level, because etcd 3.4 omits its own under systemd.
      guard time == nil, let priority = Int32(fields[.priority] ?? "") else { return }
      time = Double(fields[.microseconds] ?? "").map { Date(timeIntervalSince1970: $0 / 1e6) }
      if priority <= LOG_WARNING { level = priority <= LOG_CRIT ? .fatal : .warning }
      // Treat systemd's notices as warnings, because it reports an exit status or the OOM killer at that priority.
      if isFromSystemd, priority <= LOG_NOTICE { level = .warning }
    } else if let text = fields[.message] {
      time = fields.time
      level = Self.levels[fields[.level] ?? ""] ?? .info
      message = text
      error = fields[.error]
      remoteAddress = fields[.remoteAddress]
      isStructured = true
    }
  }

  var text: String {
    guard let error, !message.hasSuffix(error) else { return message }
    // Omit "discovery failed", which etcd logs for every error during startup, whether or not it uses discovery.
    return message == "discovery failed" ? error : "\(message): \(error)"
  }

  /// Parses `2026-01-31 12:00:00.000000`.
  private static func localTime(_ text: String) -> Date? {
    let numbers = text.split { !$0.isNumber }.compactMap { Int32($0) }
    guard numbers.count == 7 else { return nil }
    var parts = tm()
    (parts.tm_year, parts.tm_mon, parts.tm_mday) = (numbers[0] - 1900, numbers[1] - 1, numbers[2])
    (parts.tm_hour, parts.tm_min, parts.tm_sec) = (numbers[3], numbers[4], numbers[5])
    parts.tm_isdst = -1
    return Date(timeIntervalSince1970: Double(mktime(&parts)) + Double(numbers[6]) / 1e6)
  }
}
