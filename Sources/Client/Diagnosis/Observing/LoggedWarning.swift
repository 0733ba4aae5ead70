import Essentials
import Platform

/// A warning or an error in an etcd member's log. Other details are left out, because they can contain keys and tokens.
struct LoggedWarning: Sendable, Equatable {
  var time: Date
  var message: String
  var error: String?
  /// The address of the other end of a connection, as `HOST:PORT`.
  var remoteAddress: String?

  var isRejectedConnection: Bool { message.hasPrefix("rejected connection") }
}

extension LoggedWarning {
  private struct JSONLine: Decodable {
    enum CodingKeys: String, CodingKey {
      case level, error
      case time = "ts"
      case message = "msg"
      case remoteAddress = "remote-addr"
    }

    var level: String
    var time: String
    var message: String
    var error: String?
    var remoteAddress: String?
  }

  private struct JournalRecord: Decodable {
    enum CodingKeys: String, CodingKey {
      case microseconds = "__REALTIME_TIMESTAMP"
      case priority = "PRIORITY"
      case message = "MESSAGE"
    }

    var microseconds: String
    var priority: String
    var message: String
  }

  /// Parses a line in JSON, or in the default format of etcd 3.4: `DATE TIME LEVEL | PACKAGE: TEXT`.
  init?(line: String) {
    if line.hasPrefix("{") {
      guard let fields = try? JSONDecoder().decode(JSONLine.self, from: Data(line.utf8)),
        ["warn", "error"].contains(fields.level),
        let time = try? Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(fields.time)
      else { return nil }
      self.init(time: time, message: fields.message, error: fields.error, remoteAddress: fields.remoteAddress)
    } else {
      let words = line.split(separator: " ", maxSplits: 5)
      guard words.count == 6, words[3] == "|", let time = Self.localTime("\(words[0]) \(words[1])") else { return nil }
      self.init(text: words[5], time: time, isWarning: words[2] == "W" || words[2] == "E")
    }
  }

  /// Parses a line of `journalctl --output=json`.
  init?(journalRecord: String) {
    guard let record = try? JSONDecoder().decode(JournalRecord.self, from: Data(journalRecord.utf8)),
      let microseconds = Double(record.microseconds), let priority = Int32(record.priority)
    else { return nil }
    let time = Date(timeIntervalSince1970: microseconds / 1e6)
    // Under systemd, etcd 3.4 leaves the time and the level to the journal.
    guard
      let warning = LoggedWarning(line: record.message)
        ?? LoggedWarning(text: record.message[...], time: time, isWarning: priority <= LOG_WARNING)
    else { return nil }
    self = warning
  }

  /// etcd 3.4 mixes the details into the text, so the message is the words before the first detail.
  private init?(text: Substring, time: Date, isWarning: Bool) {
    var words: [Substring] = []
    for word in text.split(separator: " ") {
      let endsMessage = word.last == ":"
      let letters = word.dropLast(endsMessage ? 1 : 0)
      guard letters.allSatisfy({ $0.isLetter || $0 == "-" }) else { break }
      words.append(letters)
      if endsMessage { break }
    }
    self.init(time: time, message: words.joined(separator: " "))
    if isRejectedConnection {
      // `rejected connection from "ADDRESS" (error "ERROR", …`, which etcd 3.4 doesn't count as a warning.
      let parts = text.replacing("\\\"", with: "'").split(separator: "\"")
      guard parts.count > 3 else { return nil }
      remoteAddress = String(parts[1])
      error = String(parts[3])
    } else if !isWarning || words.isEmpty {
      return nil
    }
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
